import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** What a benchmark tells a contestant about a run, and what it expects back. */
final class Run {
  static final String BROKER = System.getenv("BROKER");
  /** The topic of likes. No other run has this name, so it also names the group. */
  static final String TOPIC = System.getenv("TOPIC");
  static final String FOLDER = System.getenv("FOLDER");
  static final int PARTITIONS = Integer.parseInt(System.getenv("PARTITIONS"));
  /** The size of the backlog. A live run has none. */
  static final long LIKES = Long.parseLong(System.getenv().getOrDefault("LIKES", "0"));
  static final long SPAN_MS = Long.parseLong(System.getenv().getOrDefault("SPAN_MS", "0"));
  static final int THREADS = Runtime.getRuntime().availableProcessors();
  static final int[] MINUTES = {1, 5, 10};
  /** Closing the windows can take longer than Kafka's default allows a transaction. */
  static final String TRANSACTION_TIMEOUT_MS = "120000";

  private static final AtomicLong counted = new AtomicLong();

  private Run() {}

  /** Notes that a like has reached the step that counts it, and prints the marks that the benchmark times. */
  static void count() {
    long n = counted.incrementAndGet();
    if (n == 1) {
      IO.println("first");
    } else if (n == LIKES / 2) {
      IO.println("half");
    } else if (n == LIKES) {
      IO.println("all");
    }
  }

  static String output(int minutes) {
    return TOPIC + "-final-" + minutes;
  }

  /** Returns a final count with the members that the benchmark checks. */
  static String row(int minutes, String video, long count, long startMs) {
    return "{\"type\":\"" + minutes + "min\",\"video_uid\":\"" + video + "\",\"count\":" + count
        + ",\"window_start\":\"" + Instant.ofEpochMilli(startMs) + "\"}";
  }
}
