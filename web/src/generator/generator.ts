import { likes, number, part, quoted } from '../format'
import { useServices, type Services } from '../services'
import { recall, remember } from '../storage'
import { Store } from '../store'
import { Ledger } from './ledger'
import { RunLock } from './lock'
import { edited, minutes, mostRows, Plan, readRows, sum, type Edit, type Refusal, type Rows } from './plan'
import { minuteOf } from './progress'
import { Run } from './run'
import { callOften } from './timer'

const snapshotIn = 1500 // milliseconds that a new run waits for the current counts of its videos

/** Sends likes according to a plan. It is not a React component, so a run continues while other views are shown. */
export class Generator {
  readonly plan = new Plan()
  readonly ledger: Ledger
  readonly run: Run
  /** Lets one tab at a time send a plan. */
  readonly lock = new RunLock()
  /** A message that explains the effect of the plan's last edit. It is empty if the effect is obvious. */
  readonly note = new Store('')
  /** The last edit, if it was refused. The next edit clears this value. */
  readonly refusal = new Store<Refusal | undefined>(undefined)
  /** The plan before Clear, until the next edit. It survives a reload. */
  readonly cleared = new Store(recall('session', 'cleared', readRows))
  readonly #page: Services
  #starting = false

  constructor(page: Services) {
    const { api, clock, live } = page
    const config = () => page.address.config.get()
    this.#page = page
    this.ledger = new Ledger(
      live,
      () => config().windows.map((w) => w.ms),
      clock.now,
      () => this.plan.rows.get().size > config().maxRooms,
      (id, window, from, to) => page.gateway().history(id, { window, from: new Date(from), to: new Date(to) }),
    )
    this.run = new Run({
      plan: this.plan,
      ledger: this.ledger,
      send: (id, key) => api.like({ id, key }),
      now: clock.now,
      minute: () => config().windows[0]!.ms,
    })
  }

  start(): void {
    this.#page.videos.subscribe(() => this.#cover())
    this.run.progress.subscribe(() => {
      this.#cover()
      this.#follow()
      this.#hold()
    })
    this.#cover()
    this.#follow()
    callOften(() => this.run.sendDue())
    this.lock.start((held) => {
      // If another tab holds the lock with the id of this tab's run, then the user has duplicated that tab, and this
      // tab is the copy. The copy must not send the same likes.
      if (held.run === this.run.id) this.run.forget()
    })
    addEventListener('storage', (event) => {
      // If another tab has just finished a run with the id of this tab's run, then this tab is a copy of that tab.
      if (event.key === 'finished' && recall('local', 'finished', String) === this.run.id) this.run.forget()
    })
    addEventListener('pagehide', () => this.run.leave())
    addEventListener('pageshow', (event) => event.persisted && this.run.back())
  }

  /** Runs the plan. Does nothing if a plan is already starting or running, in this tab or in another. */
  send(): Promise<void> {
    return this.#begin(async () => {
      const timeout = new Promise((done) => setTimeout(done, snapshotIn))
      this.#follow(true)
      await Promise.race([this.#page.watch(), timeout])
      this.run.start()
    })
  }

  /** Continues a stopped plan, unless another tab is sending a plan. */
  resume(): Promise<void> {
    return this.#begin(async () => this.run.resume())
  }

  async #begin(run: () => Promise<void>): Promise<void> {
    if (this.#starting) return
    this.#starting = true
    if (await this.lock.take(this.run.id)) await run()
    this.#starting = false
  }

  /** Keeps the lock while the plan is being sent, and releases it afterward. */
  #hold(): void {
    const { phase, sent, planned } = this.run.progress.get()
    if (phase !== 'running') {
      if (!this.#starting) this.lock.release()
      return
    }
    if (this.lock.keep(this.run.id, sent, planned)) return
    this.run.stop()
    this.#announce('Stopped, because another tab is sending a plan.')
  }

  /** Makes the page watch the plan's videos as soon as a run starts, because the ledger needs their counts. */
  #follow(starts = false): void {
    const ids = starts || this.run.progress.get().phase !== 'idle' ? [...this.plan.rows.get().keys()] : []
    const before = this.#page.followed.get()
    if (ids.length !== before.length || ids.some((id, i) => id !== before[i])) this.#page.followed.set(ids)
  }

  /** Gives each listed video a row of the plan. While a run is unfinished, no rows are added or removed. */
  #cover(): void {
    const { phase } = this.run.progress.get()
    const videos = this.#page.videos.get()
    if (videos && (phase === 'idle' || phase === 'finished')) this.plan.cover(videos.slice(0, mostRows).map((v) => v.id))
  }

  /**
   * Writes numbers into the plan. Likes that a run has sent stay in its plan: while it is running, the numbers apply
   * only to the likes that are still to come. If it is stopped, an edit of its past ends it. Sets `note` if the effect
   * is not obvious.
   */
  edit(...edits: readonly Edit[]): void {
    this.refusal.set(undefined)
    this.note.set('')
    this.#keepCleared(undefined)
    const { phase } = this.run.progress.get()
    if (phase !== 'running' && phase !== 'stopped') return this.plan.set(...edits)
    const before = this.plan.rows.get()
    const begun = this.run.begun()
    const open = edits.map((edit) => this.#stillToCome(edit, begun.get(edit.id) ?? 0))
    const touchesPast = edits.some((edit, i) => String(edited(this.plan.row(edit.id), edit)) !== String(edited(this.plan.row(edit.id), open[i]!)))
    if (phase === 'stopped') {
      if (touchesPast) {
        this.run.end()
        this.#announce('The run cannot be continued, because you changed what it had sent.')
      }
      return this.plan.set(...edits)
    }
    this.plan.set(...open)
    const changed = open.filter(({ id }) => this.plan.row(id) !== (before.get(id) ?? []))
    const sentences = changed.length > 0 ? [`The running plan now has ${this.#describe(changed)}.`] : []
    if (touchesPast) sentences.push('Likes that were sent stay in the plan.')
    if (sentences.length > 0) this.#announce(sentences.join(' '))
  }

  /** Leaves the past minutes out of an edit, and keeps the likes that have begun in the current one. */
  #stillToCome({ id, minute, values }: Edit, begun: number): Edit {
    const current = minuteOf(this.run.progress.get())
    const first = Math.max(minute, current)
    const least = begun - sum(this.plan.row(id).slice(0, current))
    return { id, minute: first, values: values.slice(first - minute).map((n, i) => (first + i === current ? Math.max(n, least) : n)) }
  }

  /** Sets all numbers of the plan to zero, and ends a stopped run. */
  clear(): void {
    const before = this.plan.rows.get()
    this.run.end()
    this.edit(...[...this.plan.rows.get().keys()].map((id) => ({ id, minute: 0, values: Array<number>(minutes).fill(0) })))
    this.#keepCleared(before)
    this.#announce('The plan is cleared.')
  }

  /** Undoes `clear`, except for the end of a stopped run. */
  bringBack(): void {
    this.edit(...[...(this.cleared.get() ?? [])].map(([id, values]) => ({ id, minute: 0, values })))
    this.#announce('The plan is back.')
  }

  #keepCleared(rows: Rows | undefined): void {
    if (rows === this.cleared.get()) return
    this.cleared.set(rows)
    remember('session', 'cleared', rows && [...rows])
  }

  /**
   * Writes rows of numbers into the plan, beginning at the given minute. The first row is for the given video, and the
   * other rows are for the videos that are shown below it. If some likes have no place, nothing is written.
   */
  paste(id: string, minute: number, rows: readonly (readonly number[])[]): void {
    const plan = this.plan.rows.get()
    const ids = (this.#page.videos.get() ?? []).map((v) => v.id).filter((id) => plan.has(id))
    const below = ids.slice(ids.indexOf(id), ids.indexOf(id) + rows.length)
    const room = minutes - minute
    const name = part(this.#page.address.config.get().windows[0]!.ms)
    if (rows.slice(below.length).some((row) => sum(row) > 0)) {
      return this.refuse(id, minute, `Nothing was pasted: ${rows.length} rows, but only ${below.length} from here on. A row is a video, and a column is a ${name}.`)
    }
    if (rows.some((row) => sum(row.slice(room)) > 0)) {
      return this.refuse(id, minute, `Nothing was pasted: ${Math.max(...rows.map((row) => row.length))} columns, but only ${room} from here on.`)
    }
    const edits = below.map((id, down) => ({ id, minute, values: rows[down]!.slice(0, room) }))
    this.edit(...edits)
    const width = Math.max(...edits.map(({ values }) => values.length))
    const read = `Pasted ${likes(sum(rows.map(sum)))}, for ${edits.length} ${edits.length === 1 ? 'video' : 'videos'} and ${width} ${name}${width === 1 ? '' : 's'}.`
    this.#announce(this.note.get() || read)
  }

  #describe([edit, ...more]: readonly Edit[]): string {
    const { id, minute, values } = edit!
    if (more.length > 0) return `new numbers for ${more.length + 1} videos`
    const name = part(this.#page.address.config.get().windows[0]!.ms)
    const when = values.length > 1 ? `${name}s ${minute + 1} and on` : `${name} ${minute + 1}`
    return `${values.map((n) => number(n)).join(', ')} for ${when} of ${quoted(this.#page.titleOf(id))}`
  }

  /** Shows at a cell why its edit was refused. If the argument `why` is undefined, removes the message instead. */
  refuse(id: string, minute: number, why: string | undefined): void {
    this.refusal.set(why === undefined ? undefined : { id, minute, why })
    if (why !== undefined) this.#page.statusText.set(why)
  }

  #announce(text: string): void {
    this.note.set(text)
    this.#page.statusText.set(text)
  }
}

const generators = new WeakMap<Services, Generator>()

/** Returns the page's generator, and starts it when it is first needed. */
export function useGenerator(): Generator {
  const services = useServices()
  let generator = generators.get(services)
  if (!generator) {
    generator = new Generator(services)
    generators.set(services, generator)
    generator.start()
  }
  return generator
}
