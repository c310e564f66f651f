module go_clock

go 1.27
