// This file is added to each package that has pauses. Its counters are not
// synchronized, because that would hide the program's races from the detector.

package PACKAGE

import glomersTime "time"

var glomersPauses int64
var glomersVisits [PLACES]int

//go:norace
func glomersPause(place int) {
	// The first visits to each place pause for longer, because a periodic task
	// has few chances to overlap with a handler.
	const longVisits, longPause = 6, 30 * glomersTime.Millisecond
	// The quiet part of each cycle has no short pauses, so that queues can drain.
	const cycleMs, quietMs = 230, 60
	// The number of short pauses bounds their sum to about 4 s.
	const maxPauses = 1200

	glomersVisits[place]++
	if glomersVisits[place] <= longVisits {
		glomersTime.Sleep(longPause)
	}
	if glomersPauses < maxPauses && glomersTime.Now().UnixMilli()%cycleMs >= quietMs {
		glomersPauses++
		count := glomersTime.Duration(glomersPauses)
		glomersTime.Sleep(count * count * count % 1009 % 8 * glomersTime.Millisecond)
	}
}

// The race detector ignores accesses that any lock orders, including the locks
// that the library takes for a reply. A handler without locks must therefore
// pause before it replies, so that the next handler starts in the meantime.
//
//go:norace
func glomersPauseReply(place int) {
	const visits, pause = 30, 5 * glomersTime.Millisecond

	glomersVisits[place]++
	if glomersVisits[place] <= visits {
		glomersTime.Sleep(pause)
	}
}

func glomersPauseAfter[T interface{}](place int, value T) T {
	glomersPause(place)
	return value
}
