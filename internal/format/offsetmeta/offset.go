package offsetmeta

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Offset holds the notes of one committed offset. Its metadata is a line of words key=value, in this order:
//
//	word                   in the offsets of                          since
//	admin=HOST:PORT        every task; the value may be empty         0.2.0
//	keys=1m30s             PARTITION, while it forgets keys early     0.3.0
//	hold=12s               PARTITION, while it holds its watermark    0.16.0
//	crowded=1800000000     COUNT; see Crowded                         0.16.0
//	sent=119               COUNT                                      0.4.0
//	final=1800000000000    COUNT, once it has published a pane        0.9.0
//	waits=12s              COUNT, while running counts wait long      0.7.0
//	topic=HEX              every task                                 0.2.0
//	COUNTER_GRACE=5s …     PARTITION and VIEWER, for each [Setting]   0.4.0
//	fleet=GROUP,TOPIC,…    partition 0; see [Name] for the order      0.4.0
//	bytes=-1,-1,-1         partition 0; see Bytes                     0.16.0
//	obstacle=policy        PARTITION and VIEWER; see Obstacle         0.16.0
//	retention=86400000     partition 0; the value may be empty        0.5.0
//	trim=refused           partition 0; see Refused                   0.15.0
//	progress=T:N,T:N,…     PARTITION and VIEWER; see [Trim]           0.16.0
//	trimmed=1800000000     the same, while they trim; 0 at first      0.16.0
//	stalled=T,CAUSE        the same, during a [Stall]                 0.16.0
//	lost=F,T,N,A,B,CAUSE … every task, for each [Loss]                0.5.0
//	behind=1800000000      VIEWER, in a backlog                       0.5.0
//	read=HOST:PORT         VIEWER                                     0.3.0
//
// No value has a space, so the group is escaped as in a URL's query. A loss has From, To, Noticed, First, Next and
// Cause. Times are Unix seconds, but final has milliseconds. An unknown From is negative. A note of progress has At and
// Next, and each but the first is written as its distance from the one before.
// Release 0.1.0 writes no metadata.
//
// All releases skip the words that they do not know, so a new note may stand anywhere after the first word.
type Offset struct {
	// Foreign is set if the metadata does not begin with "admin=", because another program has committed the offset.
	Foreign bool
	// Admin is the address at which the processor serves its health.
	Admin string
	// Keys is how long idempotency keys are remembered, or nil if that is as long as the settings say.
	Keys *time.Duration
	// Hold is nil unless PARTITION holds its watermark for VIEWER's backlog. It says how long tasks have waited there
	// while nothing has moved.
	Hold *time.Duration
	// Crowded is when the open panes last did not fit into COUNT's memory, or zero. That ends every such hold.
	Crowded time.Time
	// Sent is the offset before which COUNT's committed running counts include all sums, or nil if it is not stated.
	// The group's offset itself says only what COUNT has folded.
	Sent *int64
	// Final is the instant before which COUNT has committed the final counts of all panes, or zero if it is not stated.
	Final time.Time
	// Waits is how long COUNT's oldest running counts have waited for their turn, or 0 if that is below [LongWait].
	Waits time.Duration
	// Topic is the id of the offset's topic, in hex. It differs if the offset is a copy, or a leftover.
	Topic string
	// Same has the settings that all processors must have alike.
	Same []Setting
	// Fleet is zero if it is not stated.
	Fleet Fleet
	// Bytes has the retention.bytes of the topic, or, in COUNT, of each topic of final counts.
	Bytes []int64
	// Obstacle is why the topic does not keep the retention that processors give to it, or "".
	Obstacle string
	// Retention is the topic's retention.ms, for those who may not read its settings.
	Retention string
	// Refused is set while Kafka does not let processors trim the topic.
	Refused bool
	// Trim says how far the task is with deleting its input.
	Trim Trim
	// Losses are the recent losses of the partition.
	Losses Losses
	// Behind is the time that a task in a backlog has reached, or zero.
	Behind time.Time
	// Read is the address at which the processor serves pairs.ReadPath.
	Read string
}

// LongWait is the wait of running counts of which an operator should know, and WaitRemedy says what to do about it.
const (
	LongWait   = 5 * time.Second
	WaitRemedy = "unless this is a passing burst, raise COUNTER_LIVE_BUDGET of the processors; " +
		"if that does not help, the processors or the brokers cannot keep up"
)

// Setting is a setting with its value, or with the [Fingerprint] of a secret. The name begins with "COUNTER_".
type Setting struct{ Name, Value string }

// Same returns the note of a setting.
func Same(name string, value any) Setting { return Setting{name, fmt.Sprint(value)} }

// Duration returns the value of a setting in Same that is a duration, and whether it is noted.
func (o Offset) Duration(setting string) (time.Duration, bool) {
	for _, s := range o.Same {
		if s.Name == setting {
			d, err := time.ParseDuration(s.Value)
			return d, err == nil
		}
	}
	return 0, false
}

// String returns the metadata with which a processor commits the offset.
func (o Offset) String() string {
	var words []string
	add := func(key string, value any) { words = append(words, fmt.Sprintf("%s=%v", key, value)) }
	add("admin", o.Admin)
	if o.Keys != nil {
		add("keys", o.Keys.Truncate(time.Second))
	}
	if o.Hold != nil {
		add("hold", o.Hold.Truncate(time.Second))
	}
	if !o.Crowded.IsZero() {
		add("crowded", o.Crowded.Unix())
	}
	if o.Sent != nil {
		add("sent", *o.Sent)
	}
	if !o.Final.IsZero() {
		add("final", o.Final.UnixMilli())
	}
	if o.Waits > 0 {
		add("waits", o.Waits)
	}
	add("topic", o.Topic)
	for _, s := range o.Same {
		add(s.Name, s.Value)
	}
	if o.Fleet != (Fleet{}) {
		add("fleet", formatFleet(o.Fleet))
	}
	if len(o.Bytes) > 0 {
		add("bytes", strings.ReplaceAll(strings.Trim(fmt.Sprint(o.Bytes), "[]"), " ", ","))
	}
	if o.Obstacle != "" {
		add("obstacle", o.Obstacle)
	}
	if o.Fleet != (Fleet{}) || o.Retention != "" {
		add("retention", o.Retention)
	}
	if o.Refused {
		add("trim", "refused")
	}
	o.Trim.addWords(add)
	for _, l := range o.Losses {
		add("lost", formatLoss(l))
	}
	if !o.Behind.IsZero() {
		add("behind", o.Behind.Unix())
	}
	if o.Read != "" {
		add("read", o.Read)
	}
	return strings.Join(words, " ")
}

// Parse returns the notes in the metadata of an offset. It skips unknown and malformed words.
func Parse(metadata string) Offset {
	o := Offset{Foreign: !strings.HasPrefix(metadata, "admin=")}
	for word := range strings.FieldsSeq(metadata) {
		if key, value, ok := strings.Cut(word, "="); ok {
			o.set(key, value)
		}
	}
	return o
}

func (o *Offset) set(key, value string) {
	switch key {
	case "admin":
		o.Admin = value
	case "keys":
		if kept, err := time.ParseDuration(value); err == nil {
			o.Keys = &kept
		}
	case "hold":
		if waited, err := time.ParseDuration(value); err == nil {
			o.Hold = &waited
		}
	case "crowded":
		if seconds, err := strconv.ParseInt(value, 10, 64); err == nil {
			o.Crowded = time.Unix(seconds, 0)
		}
	case "sent":
		if sent, err := strconv.ParseInt(value, 10, 64); err == nil {
			o.Sent = &sent
		}
	case "final":
		if ms, err := strconv.ParseInt(value, 10, 64); err == nil {
			o.Final = time.UnixMilli(ms)
		}
	case "waits":
		if waits, err := time.ParseDuration(value); err == nil {
			o.Waits = max(waits, 0)
		}
	case "topic":
		o.Topic = value
	case "fleet":
		o.Fleet = parseFleet(value)
	case "bytes":
		o.Bytes = parseNumbers(value)
	case "obstacle":
		o.Obstacle = value
	case "retention":
		o.Retention = value
	case "trim":
		o.Refused = value == "refused"
	case "progress":
		o.Trim.Notes = parseProgress(value)
	case "trimmed":
		o.Trim.setUntil(value)
	case "stalled":
		o.Trim.Stall = parseStall(value)
	case "lost":
		if l, err := parseLoss(value); err == nil {
			o.Losses = append(o.Losses, l)
		}
	case "behind":
		if seconds, err := strconv.ParseInt(value, 10, 64); err == nil {
			o.Behind = time.Unix(seconds, 0)
		}
	case "read":
		o.Read = value
	default:
		if strings.HasPrefix(key, "COUNTER_") {
			o.Same = append(o.Same, Setting{key, value})
		}
	}
}

// parseNumbers returns nil if one of the numbers is malformed.
func parseNumbers(text string) (all []int64) {
	for word := range strings.SplitSeq(text, ",") {
		n, err := strconv.ParseInt(word, 10, 64)
		if err != nil {
			return nil
		}
		all = append(all, n)
	}
	return all
}

func formatFleet(f Fleet) string {
	f[Group] = url.QueryEscape(f[Group])
	return strings.Join(f[:], ",")
}

// parseFleet returns the zero Fleet if names are missing. It ignores names that a later release adds.
func parseFleet(text string) (f Fleet) {
	n := copy(f[:], strings.Split(text, ","))
	group, err := url.QueryUnescape(f[Group])
	if n < len(f) || err != nil {
		return Fleet{}
	}
	f[Group] = group
	return f
}

const lossFormat = "%d,%d,%d,%d,%d,%s"

// formatLoss widens the period to whole seconds.
func formatLoss(l Loss) string {
	to := l.To.Add(time.Second - 1)
	return fmt.Sprintf(lossFormat, l.From.Unix(), to.Unix(), l.Noticed.Unix(), l.First, l.Next, l.Cause)
}

func parseLoss(text string) (l Loss, _ error) {
	var from, to, noticed int64
	if _, err := fmt.Sscanf(text, lossFormat, &from, &to, &noticed, &l.First, &l.Next, &l.Cause); err != nil {
		return Loss{}, err
	}
	if from > 0 {
		l.From = time.Unix(from, 0)
	}
	l.To = time.Unix(to, 0)
	l.Noticed = time.Unix(noticed, 0)
	return l, nil
}
