import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { attempts, Choice, lateness, type Click, type News, type Read } from '../client/src/choice'
import { Count } from '../client/src/count'
import { LikeError } from '../client/src/like-error'
import { randomOf } from './random'

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 1000) }, (_, i) => i + 1)

/** `faults` is how many requests fail. With `refuses`, the server counts no like. */
type Weather = { tabs: number; faults: number; refuses: boolean }

/** Some tabs, a network that delays and loses, and a server whose reads lag unless they have a receipt. */
class Model {
  now = 1000
  readonly tabs: Choice[]
  readonly log: { liked: boolean; readableAt: number }[] // the server's state after each write
  last: boolean | undefined // the last click
  readonly #random: () => number
  readonly #weather: Weather
  readonly #events: { at: number; run: () => void }[] = []
  readonly #writing = new Set<Choice>()
  readonly #notBefore = new Map<Choice, number>() // by Retry-After

  constructor(seed: number, weather: (random: () => number) => Weather) {
    this.#random = randomOf(seed)
    this.#weather = weather(this.#random)
    this.tabs = Array.from({ length: this.#weather.tabs }, () => new Choice(this.#random))
    this.log = [{ liked: !this.#weather.refuses && this.#random() < 0.5, readableAt: 0 }]
    for (let clicks = 1 + this.#upTo(8), at = 0; clicks > 0; clicks--) {
      const tab = this.tabs[this.#upTo(this.tabs.length)]!
      this.#later((at += 2 + this.#delay(20_000)), () => {
        this.last = !tab.liked
        tab.press(this.last, this.now)
        expect([tab.liked, tab.pending], 'a click shows at once').toEqual([this.last, true])
      })
    }
  }

  get server(): boolean {
    return this.log.at(-1)!.liked
  }

  /** Runs until nothing is left to do, and calls `look` after each event. */
  run(look = () => {}): void {
    for (let steps = 0; steps < 10_000; steps++) {
      for (const tab of this.tabs) {
        const step = tab.next(this.now)
        if (step && 'write' in step) this.#write(tab, step.write)
        else if (step) this.#read(tab, step)
      }
      this.#events.sort((a, b) => a.at - b.at)
      this.now = Math.min(this.#events[0]?.at ?? Infinity, ...this.tabs.map(({ due }) => due))
      if (this.now === Infinity) return
      if (this.#events[0]?.at === this.now) this.#events.shift()!.run()
      look()
    }
    throw new Error('the requests never end')
  }

  #write(tab: Choice, { liked }: Click): void {
    expect(this.#writing.has(tab), 'one write at a time').toBe(false)
    expect(this.now, 'Retry-After').toBeGreaterThanOrEqual(this.#notBefore.get(tab) ?? 0)
    this.#writing.add(tab)
    const store = () => this.log.push({ liked: liked && !this.#weather.refuses, readableAt: this.now + this.#delay(900) }) - 1
    const answer = (result: string | LikeError) => () => {
      this.#writing.delete(tab)
      if (result instanceof LikeError) this.#notBefore.set(tab, this.now + result.retryAfter!)
      this.#tell(tab, tab.wrote(result, this.now))
    }
    if (!this.#fails()) return this.#later(this.#delay(2000), () => this.#later(this.#delay(2000), answer(String(store()))))
    const givesUp = this.#delay(10_000)
    this.#later(givesUp, answer(new LikeError('failed', 'no answer', this.#upTo(2) * 3000)))
    if (this.#random() < 0.7) this.#later(this.#upTo(givesUp + lateness - 1000), store)
  }

  #read(tab: Choice, step: Read): void {
    const sent = this.now
    this.#later(this.#delay(1000), () => {
      const readable = this.log.findLastIndex(({ readableAt }) => readableAt <= this.now)
      const entry = this.log[Math.max(readable, Number(step.after ?? 0))]!
      entry.readableAt = Math.min(entry.readableAt, this.now)
      const result = this.#fails() ? new LikeError('failed', 'no answer', 0) : { liked: entry.liked, stale: false }
      this.#later(this.#delay(1000), () => tab.read(step, result, sent, this.now))
    })
  }

  #tell(from: Choice, news: News | undefined): void {
    for (const tab of this.tabs) if (news && tab !== from) this.#later(5, () => tab.hear(news))
  }

  #fails = (): boolean => this.#random() < 0.4 && this.#weather.faults-- > 0
  #upTo = (n: number): number => Math.floor(this.#random() * n)
  #delay = (most: number): number => Math.floor(most ** this.#random())
  #later = (wait: number, run: () => void): void => void this.#events.push({ at: this.now + wait, run })
}

const tabs = (random: () => number) => 1 + Math.floor(random() * 3)

test('without faults, one tab always shows its last click, and the server ends with it', () => {
  for (const seed of seeds) {
    const model = new Model(seed, () => ({ tabs: 1, faults: 0, refuses: false }))
    const [tab] = model.tabs
    model.run(() => model.last !== undefined && expect([tab!.liked, tab!.clickError], `seed ${seed}`).toEqual([model.last, undefined]))
    expect(model.server, `seed ${seed}`).toBe(model.last)
  }
}, 120_000)

test('the last click of any tab wins, although requests fail and arrive late', () => {
  for (const seed of seeds) {
    const model = new Model(seed, (random) => ({ tabs: tabs(random), faults: 2, refuses: false }))
    model.run()
    expect([model.server, ...model.tabs.map(({ liked }) => liked)], `seed ${seed}`).toEqual(Array(1 + model.tabs.length).fill(model.last))
  }
}, 120_000)

test('after any faults and refusals, all tabs show what the server has, and a lost click was reported', () => {
  for (const seed of seeds) {
    const model = new Model(seed, (random) => ({ tabs: tabs(random), faults: 30, refuses: random() < 0.3 }))
    let reported = false
    model.run(() => (reported ||= model.tabs.some(({ clickError, readError }) => clickError ?? readError)))
    for (const { liked, pending } of model.tabs) expect([liked, pending], `seed ${seed}`).toEqual([model.server, false])
    if (model.tabs.length === 1) expect(model.server === model.last || reported, `seed ${seed}`).toBe(true)
  }
}, 120_000)

test('a click follows the tables of choice.md, and takes each of their ways', () => {
  const [states, rows] = readFileSync(new URL('../client/src/choice.md', import.meta.url), 'utf8').match(/(^\|.*\n)+/gm)!
    .map((table) => table.trim().split('\n').slice(2).map((row) => row.slice(2, -2).split(' | '))) as [string[][], string[][]]
  const ways = rows.flatMap(([from, event, to]) => from!.split(', ').map((from) => ({ from, event: event!, to: to! })))
  const untaken = new Set(ways)
  const [hour, busy] = [3_600_000, new LikeError('failed', 'busy', 0)]
  for (const seed of seeds) {
    const random = randomOf(seed)
    let [choice, now, state, server, click] = [new Choice(random), 1, 'settled', false, false]
    const next = () => choice.next((now = Math.max(now, choice.due)))
    const read = (result: LikeError | boolean) => choice.read(next() as Read, result instanceof LikeError ? result : { liked: result, stale: false }, now, now)
    const write = (result: string | LikeError) => {
      expect(next()).toMatchObject({ write: { liked: click } })
      choice.wrote(result, now)
    }
    const events: Record<string, () => unknown> = {
      'click': () => choice.press((click = !choice.liked), now, now + hour),
      'write gets a receipt': () => {
        now += lateness // no lost write can follow it
        write('receipt')
        server = click
      },
      'write fails for now': () => write(busy),
      'three seconds pass without an answer': () => {
        next()
        choice.wrote(new LikeError('ticket', 'no ticket yet', 0, 403), now)
        expect(choice.delayed).toBe(false)
        now = choice.slowAt
        write(new LikeError('ticket', 'no ticket yet', 0, 403))
      },
      'write is rejected': () => write(new LikeError('failed', 'forbidden')),
      'writes fail for an hour': () => {
        for (now += hour; choice.pending;) write(busy)
      },
      'reload': () => {
        const { unsent, pending, trace } = choice
        choice = new Choice(random)
        read(server)
        if (pending) choice.recall(trace, now)
        if (unsent) choice.resume(unsent, now)
      },
      'read agrees': () => read(server),
      'read lacks the like': () => ((now += 2 * lateness), read((server = false))), // no lost write can explain it
      'five reads fail': () => Array.from({ length: 5 }, () => read(busy)),
    }
    read(server)
    for (let i = 0; i < 20; i++) {
      const open = ways.filter(({ from, event }) => from === state && (click || event !== 'read lacks the like'))
      const way = open[Math.floor(random() * open.length)]!
      events[way.event]!()
      untaken.delete(way)
      state = way.to
      const [, heart, ...rest] = states.find(([name]) => name === state)!
      const flags = [choice.pending, choice.delayed, choice.unsent].map((on) => (on ? 'yes' : 'no'))
      expect([choice.liked, ...flags, choice.clickError?.kind ?? 'none'], `seed ${seed}: ${way.from}, ${way.event}`)
        .toEqual([heart === 'click' ? click : server, ...rest])
    }
  }
  expect([...untaken]).toEqual([])
}, 120_000)

test('the pauses between attempts double, and then the click is taken back', () => {
  const choice = new Choice(() => 0)
  choice.read(choice.next(0) as Read, { liked: false, stale: false }, 0, 0)
  choice.press(true, 0)
  const times: number[] = []
  while (choice.pending) {
    const now = choice.due
    times.push(now)
    choice.next(now)
    choice.wrote(new LikeError('failed', 'busy', 0), now)
  }
  expect([times.length, times, choice.liked, choice.clickError?.kind]).toEqual([attempts, [0, 500, 1500, 3500, 7500], false, 'failed'])
  choice.press(true, 7600)
  expect(choice.next(7600), 'the next click does not wait').toHaveProperty('write')
})

test('the count moves only with clicks while their echoes arrive, and is never more than one off', () => {
  for (const seed of seeds) {
    const random = randomOf(seed)
    const quiet = random() < 0.5
    let [others, liked] = [100, random() < 0.5]
    let counted = liked
    const count = new Count()
    count.update(others + Number(counted), true, 0)
    const echoes: boolean[] = []
    for (let i = 0; i < 30; i++) {
      const event = random()
      if (event < 0.3) {
        count.hold(liked)
        echoes.push((liked = !liked))
      } else if (event < 0.7) counted = echoes.shift() ?? counted
      else if (!quiet) others += Math.floor(random() * 7) - 2
      count.update(others + Number(counted), true, 0)
      const shown = count.shown(liked)!
      if (Math.abs(shown - others - Number(liked)) > (quiet ? 0 : 1)) expect.fail(`seed ${seed}: ${shown} for ${others}`)
    }
  }
})
