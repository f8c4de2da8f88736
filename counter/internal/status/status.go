package status

import (
	"time"

	"distributed-counter/counter/internal/transactions"
	"distributed-counter/internal/format/joindata"
)

// Status is the state of the fleet.
type Status struct {
	At      time.Time `json:"at"`
	Brokers int       `json:"brokers"` // how many brokers the cluster has now
	Topics  int       `json:"topics"`  // how many of the counter's topics exist
	// FinalUntil is the time up to which the counts of all videos are final;
	// zero if no window has closed yet, or if that is not known.
	FinalUntil time.Time `json:"final_until,omitzero"`
	// Incomplete means that some questions got no answer. One of the Problems says which.
	Incomplete bool `json:"incomplete,omitempty"`
	// Problems lists what is wrong, one for each cause.
	Problems []Problem `json:"problems"`
	// Warnings lists what may be wrong, but may also be meant, as well as past losses, the expiry of waiting likes,
	// and what the brokers lack.
	Warnings     []Problem                  `json:"warnings"`
	Processors   []Processor                `json:"processors"`
	Tasks        []Task                     `json:"tasks"`
	Transactions []transactions.Transaction `json:"transactions"`
	// Viewers is nil unless the fleet has the topics of "one like per viewer".
	Viewers *Viewers `json:"viewers,omitempty"`
	// Erasures is nil unless an eraser has ever run.
	Erasures *Erasures `json:"erasures,omitempty"`
	// Blocking holds those of the Problems that keep likes from being stored or counted until somebody acts.
	Blocking []Problem `json:"-"`
}

// Viewers describes the viewers' likes.
type Viewers struct {
	Partitions int   `json:"partitions"`
	Pairs      int64 `json:"pairs"`
	// Erasing is how many viewers are being erased in steps, because they have many likes.
	Erasing int `json:"erasing,omitempty"`
	// Dropped is nil unless a limit has dropped a like.
	Dropped *Dropped `json:"dropped,omitempty"`
}

// Dropped counts the likes that got 202, or were imported, but found their viewer at a limit.
type Dropped struct {
	Hourly int64     `json:"hourly"` // at COUNTER_VIEWER_LIKES_PER_HOUR
	Total  int64     `json:"total"`  // at the most likes that a viewer can have
	Last   time.Time `json:"last"`
}

// Problem is something that is wrong, and what to do about it.
type Problem struct {
	What   string `json:"what"`
	Remedy string `json:"remedy"`
}

// Processor is a member of the processors' groups.
type Processor struct {
	Name      string  `json:"name"` // its admin address, or its host and id
	Host      string  `json:"host"`
	Partition []int32 `json:"partition"`        // the tasks that it leads in stage PARTITION
	Count     []int32 `json:"count"`            // the tasks that it leads in stage COUNT
	Viewer    []int32 `json:"viewer,omitempty"` // the tasks that it leads in stage VIEWER
	Ready     Ready   `json:"ready"`
	// Reasons explains why the processor is not ready.
	Reasons []string `json:"reasons,omitempty"`

	id     string
	stated joindata.Standing // when it last joined a group
	// admin lists the addresses at which the process may serve its health. A process states them when it joins.
	// If Kafka lacks that data, they come from the metadata of committed offsets; if there are none,
	// [cluster.Config.AdminPort] on the process's host is tried. They may be outdated: after a takeover, a partition's
	// committed offset carries the previous owner's address until this process commits an offset of its own.
	admin []adminPlace
}

// adminPlace is where a process serves its health.
type adminPlace struct {
	addr  string
	local bool // the address can be reached only from the host on which the process runs
	vague bool // NAT may have changed the address, so a refused connection says nothing about the process
}

// Ready is the health of a process, as far as it can be seen from here.
type Ready string

// The values of Ready.
const (
	IsReady  Ready = "yes"
	NotReady Ready = "no"
	// Gone means that nothing listens at the address of the process any more.
	Gone Ready = "gone"
	// Unknown means that the process cannot be reached from here.
	Unknown Ready = "unknown"
)

// The stages, as processors name them.
const (
	StagePartition = "partition"
	StageCount     = "count"
	StageViewer    = "viewer"
)

// Task is the work on one partition in one stage.
type Task struct {
	Stage     string `json:"stage"`
	Partition int32  `json:"partition"`
	Processor string `json:"processor,omitempty"` // empty if no process does the work
	// Waiting is how many records are still to be read, up to the last one that
	// the broker has. HeldBack is how many of these are behind an open transaction.
	Waiting  int64 `json:"waiting"`
	HeldBack int64 `json:"held_back"`
	// Until is the time up to which the work is complete: in PARTITION, all
	// likes up to then are summed; in COUNT, all counts up to then are final;
	// in VIEWER, all intents up to then are handled.
	// Until is zero if the time is not known.
	Until time.Time `json:"until,omitzero"`
	// Unknown means that the task's group or partition did not answer. Waiting and HeldBack are then 0, and an empty
	// Processor says nothing.
	Unknown bool `json:"unknown,omitempty"`

	topic      string
	committed  bool // true if the group has committed an offset for this partition
	next       int64
	start, end int64
	lag        time.Duration // how long its oldest readable record has waited; 0 if that is short, or not known
}
