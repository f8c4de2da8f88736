package pairs

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"distributed-counter/likes"
)

// Op is what an intent asks for, and the first byte of its record's value.
type Op byte

// Like and Unlike are public, and only `counter` and the API write the others.
const (
	Like   Op = '+' // key: the viewer; value: the video follows
	Unlike Op = '-' // the same
	Erase  Op = 'x' // key: the viewer, whose likes are taken back
	Move   Op = 'm' // key: the viewer; value: a video, a tab, and the video that gets its pair
	Close  Op = 'c' // in every partition: the video's pairs are removed without unlikes, and it takes no new ones
	Open   Op = 'o' // in every partition: the video takes likes again
	Add    Op = 'a' // a parcel follows, whose new pairs are added with their likes
	Share  Op = 's' // in every partition: sums name their kind from here on
	Import Op = 'i' // a parcel of release 0.3.0 follows, whose likes are among the other likes already
)

// Intent is a record of the topic of intents.
type Intent struct {
	Op     Op
	Viewer string // the record's key; only for Like, Unlike, Erase and Move
	Video  string
	To     string  // only for Move
	Sent   int64   // only if it is forwarded, or goes on with an [Erasure]: its first time, in Unix milliseconds
	Parcel *Parcel // only for Add and Import
	Chore  Chore   // only if the record has an [OperatorHeader]

	ByServer bool // the record has a [ServerHeader]
}

// The headers of intents.
const (
	// SentHeader is on a forwarded intent: [Intent.Sent], in decimal.
	SentHeader = "sent"
	// OperatorHeader is on an intent that its viewer has not asked for. Its value is a [Chore].
	OperatorHeader = "by-operator"
	// ServerHeader is on a Like that came with a server key, to which the hourly limit does not apply. It has no value.
	ServerHeader = "by-server"
)

// A Chore says how an operator's Unlike or Add counts. The zero Chore says nothing, and processors of earlier
// releases take every one for that: an Unlike then removes any pair and counts in windows, and an Add counts in none.
type Chore struct {
	Kind  likes.Kind // of the sums: Clicked or Imported
	Until int64      // in Unix milliseconds: an Unlike leaves a pair alone that is newer
}

// Append appends the value of an [OperatorHeader]: the kind, a space and the time, or nothing for the zero Chore.
func (c Chore) Append(b []byte) []byte {
	if c == (Chore{}) {
		return b
	}
	return fmt.Appendf(b, "%v %d", c.Kind, c.Until)
}

// ParseChore parses the value of an [OperatorHeader]. It returns the zero Chore for one that it does not know.
func ParseChore(value []byte) Chore {
	name, number, _ := strings.Cut(string(value), " ")
	until, err := strconv.ParseInt(number, 10, 64)
	for _, kind := range []likes.Kind{likes.Clicked, likes.Imported} {
		if err == nil && name == kind.String() {
			return Chore{kind, until}
		}
	}
	return Chore{}
}

// MaxParcel is the most pairs in one parcel.
const MaxParcel = 1000

// Parcel is a part of the pairs that an import gives to one partition.
type Parcel struct {
	Rows []Row // pairs: Viewer, Video and At

	// These are for Add.
	Seen       int64 // the sender has left out the pairs that the partition's intents before this offset take back
	KeepTotals bool  // the likes are among the other likes already

	// These are for Import.
	ID   [16]byte
	Seq  int64 // counts the import's parcels in this partition, from 0
	Last bool
}

// MaxUnseen is the most intents between [Parcel.Seen] and the parcel. VIEWER ignores a parcel that comes later.
const MaxUnseen = 1 << 20

// AppendValue appends the value of the intent's record.
func (in Intent) AppendValue(b []byte) []byte {
	b = append(b, byte(in.Op))
	p := in.Parcel
	switch in.Op {
	case Add:
		b = appendHead(b, p.Seen, p.KeepTotals)
	case Import:
		b = appendHead(append(b, p.ID[:]...), p.Seq, p.Last)
	case Move:
		return append(append(append(b, in.Video...), '\t'), in.To...)
	default:
		return append(b, in.Video...)
	}
	for _, r := range p.Rows {
		b = binary.BigEndian.AppendUint64(b, uint64(r.At))
		b = append(b, byte(len(r.Viewer)), byte(len(r.Video)))
		b = append(append(b, r.Viewer...), r.Video...)
	}
	return b
}

func appendHead(b []byte, n int64, flag bool) []byte {
	if b = binary.BigEndian.AppendUint64(b, uint64(n)); flag {
		return append(b, 1)
	}
	return append(b, 0)
}

var errParcel = errors.New("malformed record of imported pairs")

// ParseIntent parses a record. The intent shares no memory with it.
func ParseIntent(key, value []byte) (Intent, error) {
	if len(value) == 0 {
		return Intent{}, errors.New("an intent has no value")
	}
	in, rest := Intent{Op: Op(value[0])}, value[1:]
	var err error
	switch in.Op {
	case Like, Unlike:
		in.Viewer, in.Video = string(key), string(rest)
		err = cmp.Or(CheckViewer(in.Viewer), likes.CheckVideoID(rest))
	case Erase:
		in.Viewer = string(key)
		if err = CheckViewer(in.Viewer); len(rest) > 0 {
			err = errUnknown(value)
		}
	case Move:
		in.Viewer = string(key)
		in.Video, in.To, _ = strings.Cut(string(rest), "\t")
		err = cmp.Or(CheckViewer(in.Viewer), likes.CheckVideoID([]byte(in.Video)), likes.CheckVideoID([]byte(in.To)))
		if in.To == "" || in.To == in.Video {
			err = errUnknown(value)
		}
	case Close, Open:
		// A video id that lacks its sign, such as "cat", must not close the video "at". Such a record has a key.
		in.Video = string(rest)
		if err = likes.CheckVideoID(rest); len(key) > 0 {
			err = errUnknown(value)
		}
	case Share:
		if len(key)+len(rest) > 0 {
			err = errUnknown(value)
		}
	case Add, Import:
		if in.Parcel, err = parseParcel(in.Op, rest); len(key) > 0 {
			err = errUnknown(value)
		}
	default:
		err = errUnknown(value)
	}
	return in, err
}

func errUnknown(value []byte) error {
	return fmt.Errorf("an intent begins with + or -, not with %q", value[:1])
}

func parseParcel(op Op, b []byte) (*Parcel, error) {
	const head, rowHead = 8 + 1, 8 + 2
	p := new(Parcel)
	if op == Import {
		b = b[copy(p.ID[:], b):]
	}
	if len(b) < head || b[head-1] > 1 {
		return nil, errParcel
	}
	if n, flag := int64(binary.BigEndian.Uint64(b)), b[head-1] == 1; op == Import {
		p.Seq, p.Last = n, flag
	} else {
		p.Seen, p.KeepTotals = n, flag
	}
	for b = b[head:]; len(b) > 0; {
		if len(b) < rowHead || len(p.Rows) == MaxParcel {
			return nil, errParcel
		}
		mid := rowHead + int(b[8])
		end := mid + int(b[9])
		if len(b) < end {
			return nil, errParcel
		}
		r := Row{Viewer: string(b[rowHead:mid]), Video: string(b[mid:end]), At: int64(binary.BigEndian.Uint64(b))}
		if cmp.Or(CheckViewer(r.Viewer), likes.CheckVideoID(b[mid:end])) != nil {
			return nil, errParcel
		}
		r.Exists = true
		p.Rows, b = append(p.Rows, r), b[end:]
	}
	return p, nil
}
