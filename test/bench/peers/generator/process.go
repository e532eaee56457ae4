package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"

	"golang.org/x/sys/unix"
)

// The id of the server's process.
type process int

// cpuUs is the user and system time of all threads, including those that have ended.
func (p process) cpuUs() float64 {
	// The clock that clock_getcpuclockid(3) returns.
	clock := int32(^p<<3 | 2)
	var spent unix.Timespec
	check(unix.ClockGettime(clock, &spent))
	return float64(spent.Nano()) / 1000
}

func (p process) cpuUsEach(count int, work func()) float64 {
	before := p.cpuUs()
	work()
	return (p.cpuUs() - before) / float64(count)
}

// memoryMb leaves out mapped files, which are the databases of all three systems.
func (p process) memoryMb() float64 {
	status := must(os.ReadFile(fmt.Sprintf("/proc/%d/status", p)))
	kib := regexp.MustCompile(`RssAnon:\s+(\d+)`).FindSubmatch(status)[1]
	return float64(must(strconv.Atoi(string(kib)))) * 1024 / 1e6
}
