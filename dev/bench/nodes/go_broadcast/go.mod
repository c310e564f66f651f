module go_broadcast

go 1.21
