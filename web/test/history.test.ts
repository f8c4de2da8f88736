import { expect, test } from 'vitest'
import { bars, History } from '../src/history'
import { nothingKnown, windowAt, type Counts } from '../src/windows'

const minute = 60_000
const t0 = Date.UTC(2026, 11, 21, 10)

/** Returns a function that draws whole numbers below a bound, the same ones for the same seed. */
function randomOf(seed: number): (below: number) => number {
  let state = seed * 7919
  return (below) => {
    state = (state * 48_271) % 2_147_483_647
    return state % below
  }
}

/** A video whose likes come at the given instants, in order, and a page that draws them. */
class Scene {
  readonly history: History
  readonly #likes: readonly number[]
  readonly #pane: number
  imported = 0

  constructor(likes: readonly number[], pane = minute) {
    this.history = new History(10 * pane)
    this.#likes = likes
    this.#pane = pane
  }

  real(start: number, end: number): number {
    return this.#likes.filter((like) => like >= start && like < end).length
  }

  /** Passes on what a gateway knows. It pushes the windows of the last like, but answers a poll with current ones. */
  tell(at: number, { lostAt, polled }: { lostAt?: number; polled?: boolean } = {}): Counts {
    const past = this.#likes.filter((like) => like <= at)
    const lengths = [1, 5, 10].map((n) => n * this.#pane)
    const counted = (instant: number, ms: number) => {
      const { start, end } = windowAt(instant, ms)
      return { start, end, count: this.real(start, Math.min(end, at + 1)) }
    }
    const finals = lengths.map((ms, window) => {
      const like = past.filter((each) => windowAt(each, ms).end + this.#pane / 10 <= at).at(-1)
      if (like === undefined) return undefined
      const w = counted(like, ms)
      return { ...w, id: 'v', window, late: 0, total: this.real(0, w.end) }
    })
    const newest = polled ? at : past.at(-1)
    const running = lengths.map((ms) => (newest === undefined ? undefined : counted(newest, ms)))
    const known = { ...nothingKnown, total: past.length + this.imported, running, finals }
    this.history.observe({ known, at, lostAt })
    return known
  }

  /** Returns the bars with their times and their likes. */
  drawn(at: number) {
    const span = 10 * this.#pane
    const first = Math.floor((at * bars) / span) - bars + 1
    return this.history.until(at).map(({ rate, observed }, i) => ({
      start: ((first + i) * span) / bars,
      end: ((first + i + 1) * span) / bars,
      likes: (rate * span) / bars / 1000,
      observed,
    }))
  }

  shown(at: number, start: number, end: number): number {
    return this.drawn(at).reduce((all, bar) => all + (bar.start >= start && bar.end <= end ? bar.likes : 0), 0)
  }
}

test.each([minute, 2000])('with panes of %d ms, the bars agree with random likes, visits and outages', (pane) => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = randomOf(seed)
    const bursts = Array.from({ length: 1 + random(8) }, () => t0 + random(25 * pane))
    const likes = bursts.flatMap((at) => Array.from({ length: 1 + random(8) }, () => at + random(pane)))
    likes.sort((a, b) => a - b)
    const opened = t0 + random(20 * pane)
    const lostAt = opened + random(3 * pane)
    const back = lostAt + 1 + random(6 * pane)
    const polled = random(2) === 0
    const scene = new Scene(likes, pane)

    /** Checks the bars at `at`. The page has watched since `since`, and was then told `known`. */
    const check = (at: number, since: number, known: Counts) => {
      const drawn = scene.drawn(at)
      const where = `seed ${seed}, at ${at - t0}`
      const watched = drawn.filter(({ start }) => start > since)
      const real = ({ start, end }: { start: number; end: number }) => scene.real(start, Math.min(end, at + 1))
      const wrong = drawn.filter((bar) => bar.observed && bar.likes > real(bar) + 1e-6)
      wrong.push(...watched.filter((bar) => !bar.observed || Math.abs(bar.likes - real(bar)) > 1e-6))
      // No bar stands in a window after that of the last like.
      const last = likes.filter((like) => like <= since).at(-1) ?? 0
      const closed = windowAt(last, pane).end + pane / 10 <= since
      const quiet = drawn.filter(({ start, end }) => start >= windowAt(last, pane).end && end <= since)
      if (closed || !polled) wrong.push(...quiet.filter((bar) => bar.likes > 0))
      expect(wrong, where).toEqual([])
      // No ten panes have more likes than were sent, and each window whose count the page was told has exactly its own.
      for (let start = t0; start <= at; start += 10 * pane) {
        const end = start + 10 * pane
        expect(scene.shown(at, start, end), where).toBeLessThan(real({ start, end }) + 1e-6)
      }
      for (const w of [...known.running, ...known.finals]) {
        if (!w || w.start < drawn[0]!.start) continue
        if (since === back && w.end <= opened) continue // what is drawn of that time is not revised
        expect(scene.shown(at, w.start, w.end), where).toBeCloseTo(real(w))
      }
    }
    const watch = (since: number, until: number, known: Counts) => {
      check(since, since, known)
      for (const like of likes) if (like > since && like <= until) scene.tell(like)
      check(until, since, known)
    }
    watch(opened, lostAt, scene.tell(opened, { polled }))
    watch(back, back + random(3 * pane), scene.tell(back, { lostAt, polled }))
  }
}, 60_000)

test.each([false, true])('minutes without likes get no bars (polled: %s)', (polled) => {
  const scene = new Scene([...Array<number>(40).fill(t0 + 1000), t0 + minute + 1000, t0 + 3.9 * minute])
  const minutes = (at: number) => [0, 1, 2, 3].map((n) => scene.shown(at, t0 + n * minute, t0 + (n + 1) * minute))
  scene.tell(t0 + 3.5 * minute, { polled })
  expect(minutes(t0 + 3.5 * minute).map(Math.round)).toEqual([40, 1, 0, 0])
  expect(scene.history.rate(t0 + 3.5 * minute), 'the page has not watched yet').toBeUndefined()
  expect(scene.history.rate(t0 + 3.7 * minute)).toBe(0)
})

test('the minutes between the last final count and the running one get no bars', () => {
  const scene = new Scene([t0, t0, t0 + minute, t0 + 4 * minute])
  scene.tell(t0 + 4.5 * minute)
  expect(scene.shown(t0 + 4.5 * minute, t0 + 2 * minute, t0 + 4 * minute)).toBe(0)
})

test.each([minute, 20 * minute])('an import, %d ms after the last like, draws no bar', (later) => {
  const scene = new Scene([t0])
  scene.tell(t0)
  scene.imported = 1000
  scene.tell(t0 + later, { polled: true })
  expect(scene.shown(t0 + later, t0 + minute, Infinity)).toBe(0)
})

test.each([
  { pane: minute, batch: 100, within: 0.3 },
  { pane: 2000, batch: 100, within: 0.5 },
  { pane: minute, batch: 1000, within: 1 },
  { pane: minute, batch: 2000, within: 2 },
])('five likes a second show as five: panes of $pane ms, counts every $batch ms', ({ pane, batch, within }) => {
  const start = t0 - 15_030 // all windows end meanwhile
  const scene = new Scene(Array.from({ length: 150 }, (_, i) => start + 200 * i + 70), pane)
  const rates = []
  for (let passed = 0; passed < 30_000; passed += 100) {
    if (passed % batch === 0) scene.tell(start + passed, { polled: batch === 2000 })
    if (passed >= 5000) rates.push(scene.history.rate(start + passed + 30)!)
  }
  expect(rates.filter((rate) => !(Math.abs(rate - 5) <= within))).toEqual([])
  expect(scene.history.rate(start + 41_000), 'the likes have ended').toBe(0)
})
