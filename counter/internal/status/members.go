package status

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/joindata"
)

// member adds a member of a consumer group to s.Processors. Each processor is a member of one
// group for each stage. Its client ids differ only in their last part.
func (s *sight) member(stage *stage, m kadm.DescribedGroupMember) {
	host := strings.TrimPrefix(m.ClientHost, "/")
	if alone, _, err := net.SplitHostPort(host); err == nil {
		host = alone // some brokers add the port of the connection
	}
	id := strings.TrimSuffix(m.ClientID, "-"+stage.name)
	i := slices.IndexFunc(s.Processors, func(p Processor) bool { return p.id == id && p.Host == host })
	if i < 0 {
		i = len(s.Processors)
		s.Processors = append(s.Processors, Processor{id: id, Host: host, Partition: []int32{}, Count: []int32{},
			Ready: Unknown})
	}
	p := &s.Processors[i]
	if joined, ok := m.Join.AsConsumer(); ok {
		p.note(joindata.ParseJoin(joined.UserData).Standing)
	}
	assigned, ok := m.Assigned.AsConsumer()
	if !ok {
		return
	}
	leads := p.leads(stage.name)
	for _, t := range assigned.Topics {
		if t.Topic == stage.topic {
			*leads = append(*leads, t.Partitions...)
		}
	}
	slices.Sort(*leads)
	for _, partition := range *leads {
		// The process that works on a partition puts its admin address into the metadata
		// of the partition's committed offset.
		if noted := stage.committed[partition]; !noted.Foreign && p.stated.Admin == "" {
			p.addAdmin(noted.Admin)
		}
	}
}

// note takes in what a processor has stated in one of its groups.
func (p *Processor) note(s joindata.Standing) {
	s.Missed, s.Aside = append(s.Missed, p.stated.Missed...), cmp.Or(s.Aside, p.stated.Aside)
	if s.Admin != "" {
		p.stated = s
		p.addAdmin(s.Admin)
	}
	p.stated.Aside = s.Aside
}

// addAdmin adds the places that a processor's admin address stands for. Its host may be empty, a wildcard or a loopback
// address. The processor's own address then takes its place, and so does the one that the brokers see, which differs
// behind NAT.
func (p *Processor) addAdmin(addr string) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return
	}
	local := host == "localhost" || isIP(host, net.IP.IsLoopback)
	hosts := []string{host}
	if local || host == "" || isIP(host, net.IP.IsUnspecified) {
		hosts = []string{cmp.Or(p.stated.Host, p.Host), p.Host}
	}
	// There is no NAT if the brokers see the address that the processor has. Loopback is rarely translated.
	own := net.ParseIP(cmp.Or(p.stated.Host, host))
	direct := isIP(p.Host, own.Equal) || p.stated.Host == "" && isIP(p.Host, net.IP.IsLoopback)
	for _, host := range hosts {
		if at := (adminPlace{net.JoinHostPort(host, port), local, !direct}); !slices.Contains(p.admin, at) {
			p.admin = append(p.admin, at)
		}
	}
}

// leads returns the list of the processor's tasks in a stage.
func (p *Processor) leads(stage string) *[]int32 {
	switch stage {
	case StageCount:
		return &p.Count
	case StageViewer:
		return &p.Viewer
	}
	return &p.Partition
}

func isIP(host string, is func(net.IP) bool) bool {
	ip := net.ParseIP(host)
	return ip != nil && is(ip)
}

// healthTimeout bounds how long one process may take to answer.
const healthTimeout = 2 * time.Second

// directClient ignores HTTP_PROXY, which is for the way out of a network. A proxy would also hide
// that a process refuses the connection.
var directClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// health requests the health of all processes, and sets their names.
func (f observer) health(ctx context.Context, s *sight) {
	var asking sync.WaitGroup
	for i := range s.Processors {
		p := &s.Processors[i]
		if len(p.admin) == 0 && f.AdminPort != "" {
			p.admin = []adminPlace{{addr: net.JoinHostPort(p.Host, f.AdminPort), vague: true}}
		}
		p.Name = p.hostAndID()
		asking.Go(func() { p.askHealth(ctx) })
	}
	asking.Wait()
	// After a takeover, offsets still have the address of the earlier owner, so it does not show who has answered.
	named := make(map[string]int)
	for _, p := range s.Processors {
		named[p.Name]++
	}
	for i, p := range s.Processors {
		if named[p.Name] > 1 {
			s.Processors[i].Name = p.hostAndID()
		}
	}
	slices.SortFunc(s.Processors, func(a, b Processor) int { return cmp.Compare(a.Name, b.Name) })
}

func (p *Processor) hostAndID() string {
	return p.Host + " " + strings.TrimPrefix(p.id, "distributed-counter-")
}

// askHealth asks all addresses of a process, and takes the first of them that has its health.
// It marks the process as gone if every address is the process's own, and refuses the connection.
func (p *Processor) askHealth(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	answers := make([]chan Processor, len(p.admin))
	for i, at := range p.admin {
		answers[i] = make(chan Processor, 1)
		if at.local && !isIP(p.Host, net.IP.IsLoopback) {
			answers[i] <- Processor{Ready: Unknown}
			continue
		}
		go func() {
			ready, reasons := requestHealth(ctx, at.addr)
			answers[i] <- Processor{Ready: ready, Reasons: reasons}
		}()
	}
	gone := 0
	for i, at := range p.admin {
		switch answer := <-answers[i]; {
		case answer.Ready == IsReady || answer.Ready == NotReady:
			p.Name, p.Ready, p.Reasons = at.addr, answer.Ready, answer.Reasons
			return
		case answer.Ready == Gone && !at.vague:
			gone++
		}
		p.Name = p.admin[0].addr
	}
	if p.Ready = Unknown; gone > 0 && gone == len(p.admin) {
		p.Ready = Gone
	}
}

func requestHealth(ctx context.Context, addr string) (Ready, []string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/readyz", nil)
	if err != nil {
		return Unknown, nil
	}
	resp, err := directClient.Do(req)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return Gone, nil
	}
	if err != nil {
		return Unknown, nil
	}
	defer resp.Body.Close()
	var answer struct {
		OK     bool
		Checks []struct{ Name, State, Reason string }
	}
	const longest = 1 << 20
	if err := json.NewDecoder(io.LimitReader(resp.Body, longest)).Decode(&answer); err != nil {
		return Unknown, nil
	}
	if answer.OK {
		return IsReady, nil
	}
	var reasons []string
	for _, c := range answer.Checks {
		if c.Reason != "" {
			reasons = append(reasons, c.Name+": "+c.Reason)
		}
	}
	return NotReady, reasons
}

// leader returns the name of the processor that works on a partition.
func (s *sight) leader(stage string, partition int32) string {
	for _, p := range s.Processors {
		if slices.Contains(*p.leads(stage), partition) {
			return p.Name
		}
	}
	return ""
}
