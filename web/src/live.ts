import { io, type Socket } from 'socket.io-client'
import type { Clock } from './clock'
import { Fallback } from './fallback'
import { History } from './history'
import { addressable } from './ids'
import { Pulse } from './pulse'
import { readFeedState, readFinal, readLive, type Config, type FeedState, type Final, type Live } from './types'
import { Store } from './store'
import { nothingKnown, runOn, type Counts } from './windows'

/**
 * Whether counts arrive. If they do not arrive, `asOf` is the time up to which the known counts are correct, and `why`
 * is a sentence that gives the reason. The state 'stale' means that the connection is open, but brings no new counts.
 * `hangs` is true if connecting again may help. `requested` is true if counts are not pushed, but requested regularly.
 */
export type Connection =
  | { is: 'connecting' }
  | { is: 'live'; requested?: boolean }
  | { is: 'away' | 'stale'; asOf: number | undefined; why: string; hangs: boolean }

/** Sentences that explain why the gateway's counts are stale. The keys are the reasons that the gateway sends. */
const reasons: Readonly<Record<string, string>> = {
  kafka: 'The gateway gets no counts, because Kafka does not answer. The counts will be updated when Kafka is back.',
  processors: 'New likes are not counted yet, because the processors are down or lag behind. The likes will appear once they are counted.',
  gateway: 'The gateway has not read all counts yet, for example because it has just started.',
}

/** Returns the Connection for a gateway that answers and has reported the given state. */
function reported(feed: FeedState | undefined, requested: boolean): Connection {
  if (!feed?.stale) return { is: 'live', requested }
  return { is: 'stale', asOf: feed.asOf, why: reasons[feed.reason ?? ''] ?? 'The gateway’s counts are out of date.', hangs: false }
}

/**
 * The state of a video. New counts are first kept in `next`. To publish them means to copy them to the Store `counts`.
 * `leftAt` is when the page stopped watching the video. This field is cleared once current counts arrive.
 */
type Watched = { counts: Store<Counts>; history: History; next: Counts; leftAt?: number | undefined }

/** Receives every count as it arrives, not only the newest. `emptied` gets a video that has lost all its counts. */
export type Listener = { running?: (live: Live) => void; final?: (final: Final) => void; emptied?: (id: string) => void }

const drawEvery = 100 // milliseconds; nobody could read numbers that change faster
const unseenAtOnce = 20 // how many off-screen videos are updated at a time; on-screen videos have no limit
const answerIn = 10_000 // milliseconds until a missing acknowledgement is an error
const probeEvery = 2000 // milliseconds between two requests for a sign of life over the socket
const fallBackAfter = 3000 // milliseconds without a socket until the fallback starts
/** Socket.IO's transport 'polling' is for networks that block WebSockets. */
const transports = { transports: ['websocket', 'polling'], tryAllTransports: true }
const reconnect = { reconnectionDelay: 500, reconnectionDelayMax: 5000, timeout: 5000 }

/**
 * The counts, as the gateway pushes them. This class does not depend on what is drawn: components
 * observe a video's Store, and the method `watch` chooses the videos. If the connection is lost, the
 * class reconnects by itself, rejoins the videos' rooms, and receives what it missed. While the socket is down, a
 * Fallback gets the counts over HTTP.
 */
export class LiveCounts {
  readonly connection = new Store<Connection>({ is: 'connecting' })
  /** Tracks signs of life on the socket. It ignores HTTP answers, because they arrive even if the socket is dead. */
  readonly pulse = new Pulse()
  /** True while more videos are wanted than the gateway allows, so that the last ones get no counts. */
  readonly overfull = new Store(false)
  readonly #clock: Clock
  readonly #videos = new Map<string, Watched>()
  readonly #listeners = new Set<Listener>()
  readonly #looked = new Set<string>()
  readonly #changed = new Set<string>() // the videos with unpublished changes; the longest waiting video is first
  readonly #unconfirmed = new Set<string>() // the videos whose totals are from before the connection was lost
  readonly #key: Store<string | undefined> | undefined
  #config: Config
  #socket: Socket | undefined
  #root = ''
  #fallback: Fallback | undefined
  #watched: string[] = []
  #registered: Promise<boolean> = Promise.resolve(false)
  #link: { is: 'connecting' } | { is: 'live' } | { is: 'away' } = { is: 'connecting' }
  #feed: FeedState | undefined
  #lostAt: number | undefined
  #draw: ReturnType<typeof setTimeout> | undefined
  #again: ReturnType<typeof setTimeout> | undefined
  #fallsBack: ReturnType<typeof setTimeout> | undefined
  #probes: ReturnType<typeof setInterval> | undefined

  /** `key` holds the key that stands for the videos' tickets. */
  constructor(config: Config, clock: Clock, key?: Store<string | undefined>) {
    this.#key = key
    key?.subscribe(() => {
      if (this.#config.tickets !== 'all') return
      this.#endFallback()
      this.#socket?.disconnect().connect()
    })
    this.#config = config
    this.#clock = clock
    this.pulse.silentSince.subscribe(() => this.#reckon())
  }

  /** Connects to the gateway at this address, which ends with a slash, and stays connected. */
  connect(root: string): void {
    const { origin, pathname } = new URL('socket.io/', root)
    const auth = (send: (payload: object) => void) => send({ key: this.#key?.get() })
    const socket = io(origin, { path: pathname, auth, ...transports, ...reconnect })
    this.#socket = socket
    this.#root = root
    if (this.#probes === undefined) this.#probes = setInterval(() => this.#probe(), probeEvery)
    socket.on('connect', () => this.#register())
    socket.on('disconnect', (why) => {
      this.#away()
      // When a gateway restarts, it disconnects its clients. In that case, Socket.IO does not reconnect by itself.
      if (why === 'io server disconnect') this.#again = setTimeout(() => socket.connect(), reconnect.reconnectionDelay)
    })
    socket.on('connect_error', () => {
      this.#away()
      if (!socket.active) this.#again = setTimeout(() => socket.connect(), reconnect.reconnectionDelayMax)
    })
    socket.on('error_message', (problem: unknown) => console.warn('gateway:', problem))
    socket.on('feed_state', (payload: unknown) => this.#fed(readFeedState(payload)))
    socket.onAny(() => this.pulse.heard())
    socket.io.on('ping', () => this.pulse.heard())
    this.#listen(socket)
    addEventListener('offline', () => {
      socket.io.engine?.close()
      this.#reckon()
    })
    addEventListener('online', () => this.retry())
    this.#reckon()
  }

  /** Connects now, without waiting for the next attempt. An open connection is replaced if the gateway is silent. */
  retry(): void {
    clearTimeout(this.#again)
    if (!this.#socket?.connected || this.pulse.silentSince.get() !== undefined) this.#socket?.disconnect().connect()
  }

  /** Applies a configuration. If its events or windows have changed, disconnects and returns true. */
  reconfigure(config: Config): boolean {
    const { liveEvent, windows } = this.#config
    this.#config = config
    if (JSON.stringify([liveEvent, windows]) === JSON.stringify([config.liveEvent, config.windows])) return false
    for (const v of this.#videos.values()) v.history = new History(this.#chartSpan())
    this.#socket?.off()
    this.#socket?.disconnect()
    this.#endFallback()
    return true
  }

  /**
   * Watches these videos and no others, up to the number that the gateway allows. Returns true once the gateway has
   * sent the current counts of each video, or false if it failed to send them.
   */
  watch(ids: readonly string[]): Promise<boolean> {
    const wanted = ids.filter(addressable)
    const list = wanted.slice(0, this.#config.maxRooms)
    this.overfull.set(list.length < wanted.length)
    const same = list.length === this.#watched.length && list.every((id, i) => id === this.#watched[i])
    const watched = new Set(list)
    for (const id of this.#watched) if (!watched.has(id)) this.#video(id).leftAt = this.#clock.now()
    this.#watched = list
    if (same) return this.#registered
    if (this.#socket?.connected) void this.#register()
    if (this.#fallback) this.#registered = this.#fallback.follow(list)
    return this.#registered
  }

  of(id: string): Store<Counts> {
    return this.#video(id).counts
  }

  /** Marks a video as on screen, so that its changes are published first. The returned function removes the mark. */
  look(id: string): () => void {
    this.#looked.add(id)
    if (this.#changed.has(id)) this.#change(id)
    return () => this.#looked.delete(id)
  }

  /** Publishes all counts again. Call it when a new window has begun. */
  repeat(): void {
    for (const id of this.#watched) {
      const v = this.#video(id)
      v.next = { ...v.next }
      this.#change(id)
    }
  }

  /** Returns the newest counts, including those that the video's Store does not have yet. */
  newest(id: string): Counts {
    return this.#video(id).next
  }

  /** Returns a video's recent likes, over the length of the longest window. */
  historyOf(id: string): History {
    return this.#video(id).history
  }

  listen(listener: Listener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #chartSpan(): number {
    return this.#config.windows[2]!.ms
  }

  #register(): Promise<boolean> {
    const socket = this.#socket!
    const watched = this.#watched
    const asked = socket.timeout(answerIn).emitWithAck('register_room', { rooms: watched })
    this.#registered = asked.then(
      (answer?: { replaced?: boolean; error?: unknown }) => {
        // The gateway sends the current counts of the rooms before it acknowledges register_room, so these counts have
        // arrived. Show them before the connection becomes 'live'.
        // It sends nothing for a video that it does not know, as after a restart with an empty folder.
        const complete = this.#feed?.stale === false && !answer?.replaced && !answer?.error
        for (const id of watched) if (complete && this.#unconfirmed.delete(id)) this.#empty(id)
        this.#markReceived(watched)
        this.pulse.heard()
        this.#lostAt = undefined
        this.#link = { is: 'live' }
        this.#reckon()
        return true
      },
      () => {
        // If the socket is connected but the gateway does not answer, close the connection to force a reconnect.
        if (socket.connected) socket.io.engine?.close()
        return false
      },
    )
    return this.#registered
  }

  /** Marks the counts of these videos as current, and shows them. */
  #markReceived(ids: readonly string[]): void {
    for (const id of ids) {
      const v = this.#video(id)
      v.next = { ...v.next, received: true }
      // The gateway sends nothing for a video without likes, but the page watches it from now on.
      if (v.next.total === undefined && !this.#feed?.stale) {
        v.history.observe({ known: v.next, at: this.#clock.now(), lostAt: undefined })
      }
      if (this.#watched.includes(id)) v.leftAt = undefined // the page may have stopped watching it meanwhile
      this.#changed.add(id)
    }
    this.#publish()
  }

  /** Requests a sign of life. While counts are stale, the answer also updates the time up to which they are correct. */
  #probe(): void {
    if (document.hidden || !this.#socket?.connected) return
    this.#socket.timeout(answerIn).emit('get_feed_state', (failure: Error | null, payload: unknown) => {
      if (failure) return
      this.pulse.heard()
      const asOf = readFeedState(payload)?.asOf
      if (this.#feed?.stale && asOf !== undefined && asOf > (this.#feed.asOf ?? 0)) this.#fed({ ...this.#feed, asOf })
    })
  }

  #away(): void {
    if (this.#link.is === 'live') for (const [id, v] of this.#videos) if (v.next.total) this.#unconfirmed.add(id)
    if (!this.#fallback) this.#registered = Promise.resolve(false)
    if (this.#link.is === 'live' && !this.#fallback?.way.get()) this.#lostAt ??= this.#correctUntil(this.pulse.heardAt)
    this.#link = { is: 'away' }
    this.#feed = undefined // after a reconnect, the gateway reports its feed state again
    this.#reckon()
  }

  /** Returns the time up to which the known counts are correct, or undefined if they are up to date. */
  #asOf(): number | undefined {
    const c = this.connection.get()
    return 'asOf' in c ? c.asOf : undefined
  }

  /** Dates the counts when their source is lost. The loss may be noticed hours after `heardAt`, as after a sleep. */
  #correctUntil(heardAt: number): number | undefined {
    const c = this.connection.get()
    return 'asOf' in c ? c.asOf : heardAt + this.#clock.now() - Date.now()
  }

  #fed(feed: FeedState | undefined): void {
    const caughtUp = this.#feed?.stale && feed?.stale === false
    this.#feed = feed
    if (caughtUp && this.#watched.some((id) => this.#unconfirmed.has(id))) void this.#register()
    this.#reckon()
  }

  /** Derives the field `connection` from the socket, the fallback, the gateway's reports and its signs of life. */
  #reckon(): void {
    if (this.#link.is !== 'live' || this.pulse.silentSince.get() !== undefined) {
      if (this.#socket) this.#fallsBack ??= setTimeout(() => this.#fallBack(), this.#link.is === 'live' ? 0 : fallBackAfter)
    } else if (this.#endFallback()) {
      void this.#register() // request the counts again: the fallback may have replaced them with older ones
    }
    const next = this.#now()
    if (JSON.stringify(next) !== JSON.stringify(this.connection.get())) this.connection.set(next)
  }

  #fallBack(): void {
    const fallback = new Fallback(this.#root, this.#config, {
      running: (live) => this.#running(live),
      final: (final) => this.#final(final),
      received: (ids) => this.#markReceived(ids),
    }, this.#key?.get())
    fallback.way.subscribe(() => {
      this.#lostAt = fallback.way.get() ? undefined : this.#correctUntil(fallback.heardAt)
      this.#reckon()
    })
    this.#fallback = fallback
    this.#registered = fallback.follow(this.#watched)
  }

  /** Stops the fallback, or cancels its start. Returns true if a fallback was running. */
  #endFallback(): boolean {
    const fallback = this.#fallback
    clearTimeout(this.#fallsBack)
    this.#fallback = this.#fallsBack = undefined
    fallback?.stop()
    return fallback !== undefined
  }

  #now(): Connection {
    const way = this.#fallback?.way.get()
    if (way) return reported(way.feed, way.by === 'requests')
    if (this.#link.is === 'connecting') return this.#link
    if (this.#link.is === 'away') {
      // Do not show Socket.IO's own message, such as "xhr poll error": it names a transport and not the cause.
      const cause = navigator.onLine ? 'it is not running, or the network does not reach it' : 'this device is offline'
      return { is: 'away', asOf: this.#lostAt, why: `No connection to the gateway: ${cause}.`, hangs: true }
    }
    const silent = this.pulse.silentSince.get()
    if (silent === undefined) return reported(this.#feed, false)
    const asOf = this.#lostAt ?? (this.#feed?.stale ? this.#feed.asOf : silent + this.#clock.now() - Date.now())
    return { is: 'stale', asOf, why: 'The gateway does not answer.', hangs: true }
  }

  #listen(socket: Socket): void {
    socket.on(this.#config.liveEvent, (payload: unknown) => {
      const live = readLive(payload)
      if (live) this.#running(live)
    })
    for (const event of new Set(this.#config.windows.map((w) => w.event))) {
      socket.on(event, (payload: unknown) => {
        const final = readFinal(payload)
        if (final) this.#final(final)
      })
    }
  }

  #running(live: Live): void {
    this.#clock.learnWritten(live.asOf)
    const v = this.#video(live.id)
    // Unlikes would show in a window. Without them, the video was erased, or the counter has begun anew.
    if (v.next.total && live.total === 0 && live.windows.every((w) => !w.count && !w.unlikes)) this.#empty(live.id)
    this.#unconfirmed.delete(live.id)
    v.next = { ...runOn(v.next, live.windows), total: live.total }
    const lostAt = v.leftAt ?? this.#lostAt ?? this.#asOf()
    v.history.observe({ known: v.next, at: this.#clock.now(), lostAt })
    this.#change(live.id)
    for (const l of this.#listeners) l.running?.(live)
  }

  #empty(id: string): void {
    const v = this.#video(id)
    v.next = { ...nothingKnown, received: v.next.received }
    v.history = new History(this.#chartSpan())
    for (const l of this.#listeners) l.emptied?.(id)
  }

  #final(final: Final): void {
    const v = this.#video(final.id)
    const finals = v.next.finals.map((known, row) => (row === final.window ? final : known))
    // Keep a known total: the total that comes with running counts is newer than the total in a final count.
    v.next = { ...v.next, total: v.next.total ?? final.total, finals }
    this.#change(final.id)
    for (const l of this.#listeners) l.final?.(final)
  }

  #video(id: string): Watched {
    let v = this.#videos.get(id)
    if (!v) {
      v = { counts: new Store(nothingKnown), history: new History(this.#chartSpan()), next: nothingKnown }
      this.#videos.set(id, v)
    }
    return v
  }

  #change(id: string): void {
    this.#changed.add(id)
    this.#draw ??= setTimeout(() => this.#publish(), drawEvery)
  }

  /**
   * Publishes changes together, at most ten times a second. No call takes long, however many videos
   * there are, because each call publishes only a few of the videos that are off screen.
   */
  #publish(): void {
    clearTimeout(this.#draw)
    this.#draw = undefined
    let unseen = 0
    for (const id of [...this.#changed]) {
      if (!this.#looked.has(id) && unseen++ >= unseenAtOnce) continue
      this.#changed.delete(id)
      const v = this.#video(id)
      v.counts.set(v.next)
    }
    if (this.#changed.size > 0) this.#draw = setTimeout(() => this.#publish(), drawEvery)
  }
}
