module go_race

go 1.27
