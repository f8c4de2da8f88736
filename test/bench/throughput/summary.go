package main

import (
	"fmt"
	"slices"
)

// standing holds the medians of all contestants for one workload.
type standing struct {
	work    string
	medians []result
}

func (s standing) of(who string) (result, bool) {
	i := slices.IndexFunc(s.medians, func(r result) bool { return r.who == who })
	if i < 0 {
		return result{}, false
	}
	return s.medians[i], true
}

// ratios compares our processor with the other systems, and with the limit: what walk and floor need together.
func (s standing) ratios() (lines []string) {
	ours, ok := s.of("ours")
	if !ok {
		return nil
	}
	for _, r := range s.medians {
		if !slices.Contains([]string{"ours", "walk", "floor", "ceiling"}, r.who) {
			line := fmt.Sprintf("ours counts %.2f times as fast as %s", ours.rate()/r.warmRate(), r.who)
			if r.secondHalf > 0 {
				line += " in its warm second half"
			}
			lines = append(lines, line)
		}
	}
	walk, walked := s.of("walk")
	floor, floored := s.of("floor")
	if walked && floored && floor.brokerCPU > 0 {
		limit := walk.cpu + walk.brokerCPU + floor.cpu + floor.brokerCPU
		lines = append(lines, fmt.Sprintf(
			"walk and floor need %.0f %% of our CPU time, the broker's included; ours costs the broker %.2f times floor",
			100*limit.Seconds()/(ours.cpu+ours.brokerCPU).Seconds(),
			ours.brokerCPU.Seconds()/floor.brokerCPU.Seconds()))
	}
	return lines
}
