import { Store } from './store'
import { windowAt } from './windows'

/**
 * An estimate of the servers' time: windows roll over by the servers' clock, and the clock of a
 * viewer's computer may be minutes off. The estimate has two sources. The first is the Date header of an HTTP answer,
 * which is accurate to one second plus the round trip. The second is the time at which a running count was written:
 * when the count arrives, the servers' clock must show at least that time.
 */
export class Clock {
  #skew = 0 // milliseconds to add to this computer's clock
  #step = 1000
  #shortest = 60_000
  #timer: ReturnType<typeof setTimeout> | undefined

  /** The servers' time. It is updated on every whole second, or more often if the windows are short. */
  readonly tick = new Store(Date.now())
  /** The start of the current shortest window. Cards off screen are redrawn when it changes. */
  readonly roll = new Store(0)

  readonly now = (): number => Date.now() + this.#skew

  /**
   * Corrects the estimate with an answer's Date header. `sent` is when the request was sent, and `received` is when the
   * answer arrived. Both times come from this computer's clock.
   */
  learnDate(header: string | null, sent: number, received: number): void {
    const date = header === null ? Number.NaN : Date.parse(header)
    if (Number.isNaN(date)) return
    const least = date - received
    const most = date + 1000 - sent
    this.#skew = Math.min(Math.max(this.#skew, least), most)
  }

  /** Corrects the estimate with a running count that was written at asOf and arrived just now. */
  learnWritten(asOf: number): void {
    if (asOf > this.now()) this.#skew = asOf - Date.now()
  }

  /**
   * Starts the clock. A step lasts a tenth of the shortest window, but at least 100 milliseconds and at most one
   * second.
   */
  run(shortestWindow: number): void {
    this.#shortest = shortestWindow
    this.#step = Math.min(1000, Math.max(100, shortestWindow / 10))
    this.stop()
    this.#onTick()
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  readonly #onTick = (): void => {
    this.tick.set(this.now())
    this.roll.set(windowAt(this.now(), this.#shortest).start)
    this.#timer = setTimeout(this.#onTick, this.#step - (this.now() % this.#step))
  }
}
