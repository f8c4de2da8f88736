// Package simulation shows that every like is counted exactly once. Its tests
// run the whole path, from the HTTP handler to the final counts, in one
// process: under fake time (testing/synctest), on an embedded broker (kfake)
// and a network of pipes. A seed decides what goes wrong.
//
// The package exports nothing. Its files *_test.go are the scenarios, and the others are the simulator.
//
// # The world
//
// A world is one simulated installation, together with its clients. A random world has the API,
// a plain producer, and up to four processors, each with its own network and disks. Half of
// these worlds also have two gateways and some viewers, which connect to any running gateway.
// The disks (state.Disk) outlive a process. When a process is killed, its disks freeze at that
// instant. They may also lose their last writes, lose everything, or be damaged. After the kill,
// the process can change nothing: its network is dead and its stores fail.
//
// # Words
//
//	host      a machine on which processors (p1, p2, …) or gateways (g1, g2, …)
//	          run one after the other; its disks outlive these processes
//	life      one run of a process, from its start until it stops or is killed
//	wire      the network between one process and the broker. A wire can be cut.
//	          It can also hang, delay messages, or lose a response after the broker
//	          has handled the request
//	frame     one request or response on a wire
//	trigger   an action that runs when a certain request passes on a wire. For
//	          example, it kills the process just before or after that request
//	fault     a kind of thing that goes wrong, for example "hang"
//	strike    one fault at one time; strikes are numbered
//	plan      what a seed decides: sizes, times and faults. It can be printed,
//	          edited and read again
//	story     a world in which events are scripted instead of random. The word
//	          also means the log of what happened in a world
//	crowd     the clients that send likes. The crowd records which likes were
//	          acknowledged
//	viewer    a client that watches videos through gateways and records every
//	          event; a visit is one connection of a viewer
//	liker     a signed-in viewer, who has one like per video (see package pairs)
//	observer  a client that reads every topic from its beginning, over a network
//	          without faults
//	oracle    the code that recounts everything from the topics, using plain Go maps
//	judge     the code that compares the contents of topics and stores, and what the
//	          viewers got, with the oracle's counts; its verdict is the list of violations
//	hold-up   something outside the processors that keeps likes from being
//	          counted for 40 s, such as an open transaction or a partition without
//	          a leader
//	stranger  a program that writes into topics that are not its own
//	calm      the time after the last fault, during which no final count may be delayed
//	slip      an operator's mistake in a setting or with a data folder
//	mutant    a processor or gateway with a deliberate mistake that the judge
//	          must find
//
// # What goes wrong
//
//   - processors are killed between any two steps, and restart with the same, an
//     older, an emptied or a damaged store
//   - processors are stopped cleanly; they also hang, join the group and leave it
//   - two processors own a partition at once, because one of them hung, because
//     the group's leader sent a false assignment (the fault "lie"), or because a
//     living owner was taken for dead (the fault "suspect")
//   - transactions are refused, or end without a response, or are aborted because
//     another producer fences their owner (the fault "intrude")
//   - the broker is unreachable, or it returns an error, either before or after it has
//     handled the request
//   - the leaders of partitions move among three brokers; the link from a processor to one of them is cut
//   - ingestion partitions are added; a processor reads slowly
//   - gateways are stopped, killed or cut off; they also hang or read slowly. The first has a
//     folder, which may lose its last writes at a kill
//   - viewers change their rooms, disconnect without notice, or stop reading for a while
//   - likes come late, in bursts, or with times in the future; some records are
//     not likes at all; clients repeat a like that has an idempotency key until they get a
//     200, and sometimes the 200 is lost on its way to the client
//   - strangers write into the topics of the processors, in transactions that stay
//     open for a while and are then committed or aborted
//   - strangers write hostile batches. Such a record batch is too large once decompressed, is not
//     compressed in the way that its header states, has an unknown codec, or is damaged
//   - compaction removes replaced and aborted records within seconds, also under a reader, and leaves empty batches
//   - the clocks of the broker and of the processors are wrong by up to a minute
//   - each message to or from the broker takes up to a second
//   - memory is too small for the videos of a window, bandwidth is low, disks are slow
//     or full, stores take long to open, or a stranger floods the ingestion topic
//
// In some worlds, the repartition topic takes only small batches, so commits have several. After the faults,
// a stranger's transaction begins between two of them, and the books are read meanwhile.
//
// In half of the worlds, the retention is 20 seconds, so processors trim the likes and intents during these faults.
// Some of their likes are dated two days ago, or a year ahead.
// After the faults, those without gateways have an outage of all processors that is longer than the retention.
//
// Then at most one of these things happens in a random world:
//
//   - an administrator changes the settings of topics, resizes the counter, moves the counter
//     to copies of its topics, or deletes a topic, some records or the consumer groups
//   - videos are erased while a processor is away with its disks. It returns once the tombstones have expired,
//     and with them the markers of transactions that have no record left
//   - several topics lose their newest records: in a power cut while the processors are
//     stopped, or in an unclean leader election while the processors run
//   - something holds up counting
//
// # The careless operator
//
// TestCarelessOperator has small worlds of its own. While likes arrive, an operator makes a few slips, and
// corrects each after a while. The seed picks the slips, their times, and whether processors are stopped or killed:
//
//   - processors start against the wrong cluster, which is empty or has another environment
//   - they get another environment's data folder, or an old one, perhaps of an earlier changelog
//   - a second fleet shares some of the topics, and perhaps the group
//   - the name of a topic or of the group is misspelled
//   - the fleet fails over to copies, of which the changelog lags, and keeps its folders
//
// A processor with wrong settings may refuse to run; no other may. At the end, the judge must find
// both environments exact. The flags -seeds and -seed apply to this test too.
//
// # Likers
//
// TestLikers has random worlds in which the stage VIEWER is on, and half of the faults aim at it. Beside
// anonymous likes come intents: repeats, races of likes and unlikes, erasures of likers, likes beyond the
// hourly limit, intents in a wrong partition, imports, and a video that is closed and opened. After the faults,
// the topic of pairs loses its end, or VIEWER alone is held up. The ingestion topic loses nothing in these worlds,
// and a store of pairs is kept or lost whole. The flags -seeds and -seed apply to this test too.
//
// Every fifth of these worlds has the short retention and its outage instead of those events, and no chores. Then
// the stores and the newest pairs are lost, and VIEWER waits for three retentions.
//
// An operator has chores in the other worlds (chores.go). Each of its commands may be killed at any request. It imports
// a growing file while viewers take back its pairs, and repairs shares that have drifted, twice at once. It restores a
// backup into an empty world, or fails over to copies in which the pairs lag. It merges two videos in both directions
// at once, and takes back a bot's likes and a wrong import (chores_overview.go). Imports, repairs and merges also run
// while faults strike.
//
// # What must hold
//
// The observer reads committed and uncommitted records, and reports every gap.
// The oracle (oracle.go) shares no code with the processor: it works out
// the final counts from the bytes of the repartition topic, and the judge
// compares these counts with the output topics. docs/internals/exactly-once.md gives the mechanism behind each rule.
//
//	I1  the final counts of a video add up to its acknowledged likes, plus at
//	    most the likes that got no response
//	I2  ten 1-minute counts = two 5-minute counts = the 10-minute count
//	I3  there is at most one final record per video and window
//	I4  no final record comes before its window and the grace have ended; in
//	    calm times each final record comes soon after the grace has ended
//	I5  a recount of the repartition topic equals the outputs; a recount of the
//	    ingestion topic equals the totals; a store that is rebuilt from the
//	    changelog equals the store that was kept
//	I6  every record that is not a like is in the dead letter topic, byte for
//	    byte, with the reason. Every hostile batch of the ingestion topic is there too
//	I7  a viewer gets only counts of the videos that it watches. These counts equal
//	    committed records, and come in the order of those records. The viewer has
//	    received each count, or a newer one, at most two seconds after the count becomes
//	    visible to readers of committed records. If the gateway had a fault, the limit
//	    is seven seconds after the end of the fault. A connected viewer misses no
//	    window of the last ten panes. At the end, a gateway with a folder has the same totals and
//	    history as a new gateway that reads everything, also of erased videos (gateway_folder.go)
//	I9  when something holds up counting, a processor reports within 30 seconds
//	    that it is not ready, and why, and keeps reporting this until the hold-up ends.
//	    A metric shows the hold-up. A warning about it is logged, at most once a minute.
//	    Counting resumes within 10 seconds after the hold-up, and all processors are
//	    ready within 15 seconds; a slow network extends both limits. In calm times, no processor
//	    stays unready for more than 5 seconds. No task restarts twice within 2 seconds.
//	    No process exits by itself
//	I10 a processor uses at most twice the allowed memory for videos, and at most twice the
//	    allowed memory for fetched records, according to its metric likes_memory_bytes
//	I11 in calm times, a like appears in a running count within a second. Two things extend
//	    this limit: the delays of the network, and the time needed to write one running
//	    count per video. (A budget limits how many running counts are written per second.)
//	    Final counts (I4) do not wait for running counts
//	I12 at each committed position of VIEWER, the partition's sums of a video equal the video's
//	    pairs, apart from purged ones
//	I13 at each such position, the pairs and the sums of each pane are those that the intents
//	    call for (pairs_oracle.go); at the end, all intents are handled
//	I14 a read with a receipt shows the liker's pairs as of that intent or a later one, whichever
//	    processor answers. In calm times, an intent is committed and shown within a second
//	I15 at the end, a video's viewers' share equals its pairs, and the rest of its total equals its
//	    other likes (shares.go). The same holds after a restore. An import adds every pair that was
//	    not taken back, and changes no window. A repair changes only shares that have drifted
//	I16 merges lose and double no like, and leave no lock. Neither they nor an import that is taken
//	    back change the site's sum, which gets a bot's likes, their removal, and their return
//	I17 likes and intents are deleted soon after they have been final for the retention
//	I18 no like or intent is deleted within the retention after its arrival
//	I19 the books, which counter reads for backups, imports, merges and repairs, have whole commits, and all that
//	    they could see. Each viewers' share in them equals the pairs. At the end, they equal the topics (books.go)
//
// If processors have to rebuild a topic from the other topics, the new records differ from the
// lost ones. In such a world, I5 compares the final counts only with the ingestion topic, and leaves
// out the likes that Kafka lost before they were summed.
//
// A running count never exceeds the number of likes sent, and decreases only if likes are taken
// back or the video is erased. The last running count of each video is right.
//
// # Rare states
//
// A world counts the faults and the rare states that it reaches. rare_test.go lists them, and the usual seeds of a test
// must together reach all of that test's. Fewer seeds need not.
//
// # What the simulation cannot do
//
// All goroutines of a world have the same fake time. A clock that is wrong is
// always wrong by the same amount. kfake cannot shorten a partition while it runs,
// so an unclean election restarts all brokers. A partition loses either all of a
// transaction's records or none of them. Nothing is compacted in a world whose partitions lose their ends.
//
// Strangers never write a batch with fewer records than its header states. Only the ingestion topic gets damaged
// batches. The tests in processor and in chaos cover the cases that are left out here.
//
// All processes share one heap, so a world cannot measure the resident memory of a
// processor. The tests in the folders processor and chaos measure it.
//
// # What a seed repeats
//
// The same seed always gives the same plan: sizes and times, every like, and which fault strikes
// at which time or request. Fake time moves only when every goroutine waits, so
// events at different instants keep their order. Go's scheduler decides the order of events
// at the same instant, so that order varies between runs of a seed; with GOMAXPROCS=1 it
// varies very little. A seed that has failed once may therefore need several runs to fail
// again: use -count 20.
//
//	go test ./test/simulation -run TestSimulation -seeds 1000
//	go test ./test/simulation -run TestSimulation -seed 42 -v
//
// # When a seed fails
//
// The seed's plan is written to a file in the temporary folder, and printed with the
// last lines of the story. Then smaller worlds are tried for the time that
// -shrink allows (by default two minutes). These worlds have fewer hosts, partitions, videos and
// likes, or a shorter period of faults, or they leave out some kinds of fault or individual strikes. The
// smallest world that still fails is reported in full, with a legend of the story's words. That world's plan file can
// be edited and run again:
//
//	go test ./test/simulation -run TestPlan -v -plan /tmp/simulation-seed-42.plan
package simulation
