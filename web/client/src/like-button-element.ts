import { defaultViewerOf, isDefault } from './default-viewers.js'
import { draw, heartIcon, isOff, isOn, markTicket, part, reflect, report, totalOf, upgrade, whileVisible, written } from './dom.js'
import type { VideoId } from './ids.js'
import { isOfTicket, type LikeError, type LikeErrorKind, type LikeLimit } from './like-error.js'
import { logOnce } from './log.js'
import { Message, messageLook } from './message.js'
import { VideoElement } from './video-element.js'
import type { InitialState, LikeState, Viewer } from './viewer.js'

// The element takes the page's font and color. A pressed heart is filled, so that color is not the only sign.
// The sheet has no spaces to spare, because a bundler does not shorten strings.
const look =
  ':host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}' +
  ':host([hidden]),span:empty{display:none!important}' +
  'button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;' +
  'padding-inline:.8em 1em;font:inherit;color:inherit;' +
  'background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);' +
  'border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}' +
  // Test tools click an element's middle, which is in the gap before the number if the page reserves room.
  'button:has(+:not(:empty)):after{content:"";position:absolute;inset:0;inset-inline-end:-.7em}' +
  'button:hover:where(:enabled){border-color:currentColor}' +
  'button:disabled{opacity:.5;cursor:default}' +
  ':host([delayed]) button{border-style:dashed}' +
  'button:focus-visible{outline:2px solid;outline-offset:2px}' +
  'svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}' +
  '[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}' +
  '[part=count]{font-variant-numeric:tabular-nums}' +
  ':host([stale]) [part=count]{opacity:.6}' +
  messageLook +
  '@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}' +
  '@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}'

const texts: Record<LikeErrorKind | 'delayed' | `${LikeLimit}-limit`, string> = {
  delayed: 'Not sent yet. It will be sent later.',
  failed: 'Not saved. Try again.',
  'hourly-limit': 'Not counted: too many likes in this hour.',
  'total-limit': 'Not counted: you have too many likes.',
  refused: 'This like was not counted.',
  'signed-out': 'Sign in to like.',
  ticket: 'Reload the page to like.',
}

type Parts = Record<'label' | 'count', HTMLElement> & { button: HTMLButtonElement; heart: SVGElement; message: Message }

const connected = new Set<LikeButtonElement>()
let shared: Viewer | undefined

/**
 * Keeps a click from also working a link, a control or a card around the button, though every listener still gets it.
 * The path does not tell whether there is one: it shows no handlers, and nothing in a closed shadow root. Some routers
 * follow a link despite preventDefault, but they leave a click with Ctrl to the browser.
 */
function keepFromAncestors(event: Event): void {
  event.preventDefault()
  const path = event.composedPath() as Partial<HTMLElement>[]
  if (path.some((node) => node.matches?.('a'))) Object.defineProperty(event, 'ctrlKey', { value: true })
}

/** The `detail` of the event `likechange`. */
export type LikeChange = { video: string; liked: boolean }

/**
 * <like-button video="cat"> lets a viewer like a video once, and shows its likes. It starts from the attributes
 * `pressed` and `total`, and has `pressed`, `pending`, `delayed`, `stale`, `signed-out`, `needs-ticket` and `error` while
 * they apply. A confirmed click fires `likechange`, a click without a signed-in user `signedout`, and a refused
 * `ticket` fires `ticketneeded`.
 */
export class LikeButtonElement extends VideoElement {
  static readonly observedAttributes = ['video', 'ticket', 'gateway', 'count', 'live', 'label', 'subject', 'total', 'compact', 'lang',
    'pressed', 'pending', 'delayed', 'stale', 'signed-out', 'needs-ticket', 'error', 'disabled', 'tabindex']
  /** Lets the browser apply `disabled`, <fieldset disabled> and <label>. The button gives its form no value. */
  static readonly formAssociated = true
  #viewer: Viewer | null | undefined
  #parts: Parts | undefined
  #followed: { id?: VideoId | undefined; viewer?: Viewer | undefined } = {}
  #given: InitialState = {} // what the page has written since the last update
  #givenPressed = false // what the page last wrote into `pressed`
  #initial: InitialState = {} // what a Viewer starts from
  #state: Partial<LikeState> = {}
  #showing = false // whether the element is writing its own attributes
  #planned = false
  #clicks: { id: VideoId; before: boolean | undefined; ended?: true } | undefined // those that are confirmed together
  #stop: (() => void) | undefined
  #unwatch: (() => void) | undefined

  /** The Viewer of all buttons that have none of their own. */
  static get viewer(): Viewer | undefined {
    return shared
  }

  static set viewer(viewer: Viewer | undefined) {
    shared = viewer
    for (const element of connected) element.#plan()
  }

  /** The Viewer of this button. One that the site has set wins over the attribute `gateway`. */
  get viewer(): Viewer | undefined {
    if (this.#viewer) return this.#viewer
    if (shared && !isDefault(shared)) return shared
    return this.gateway === null ? shared : defaultViewerOf(this.gateway)
  }

  set viewer(viewer: Viewer | null | undefined) {
    if (viewer === this.#viewer) return
    this.#viewer = viewer
    this.#plan()
  }

  /** The attribute `disabled`. */
  get disabled(): boolean {
    return this.hasAttribute('disabled')
  }

  set disabled(on: boolean | undefined) {
    this.toggleAttribute('disabled', !!on)
  }

  // A script that validates a form asks each of `form.elements`. A button is always valid.

  get validity(): ValidityState {
    return document.createElement('button').validity
  }

  checkValidity(): boolean {
    return true
  }

  reportValidity(): boolean {
    return true
  }

  // eslint-disable-next-line @typescript-eslint/no-unused-vars -- typed callers pass a message, as to a native button
  setCustomValidity(_message: string): void {}

  connectedCallback(): void {
    upgrade(this, ['video', 'ticket', 'gateway', 'viewer', 'disabled'])
    this.#parts ??= this.#draw()
    connected.add(this)
    this.#update()
  }

  disconnectedCallback(): void {
    connected.delete(this)
    this.#plan()
  }

  formDisabledCallback(): void {
    if (this.#parts) this.#parts.button.disabled = this.disabled || this.matches(':disabled')
  }

  attributeChangedCallback(name: string, _old: string | null, value: string | null): void {
    if (this.#showing) return
    if (name === 'disabled' && !isOn(value)) this.disabled = false // the browser takes "false" for yes
    if (name === 'pressed') this.#given.liked = this.#givenPressed = isOn(value)
    if (name === 'total') this.#given.total = totalOf(value)
    this.#plan()
  }

  override focus(options?: FocusOptions): void {
    this.#parts?.button.focus(options)
  }

  #draw(): Parts {
    const button = part('button', 'button') as HTMLButtonElement
    const parts = { button, heart: heartIcon(), label: part('span', 'label'), count: part('span', 'count'), message: new Message(button) }
    button.append(parts.heart, parts.label)
    button.onclick = (event) => this.#click(event)
    draw(this, look, button, parts.count, parts.message.region)
    // Scripts and labels click the element itself. So does a pointer in the empty room beside the button.
    this.addEventListener('click', (event) => {
      if (event.composedPath()[0] !== this || button.disabled) return
      const root = this.getRootNode() as Document | ShadowRoot
      const pointed = event.isTrusted && event.detail && root.elementFromPoint(event.x, event.y) === this
      if (!pointed) this.#click(event)
    })
    return parts
  }

  /** Names the button. The name stays the same when it is pressed, since aria-pressed tells that. */
  #name(): void {
    const { button, label } = this.#parts!
    label.textContent = this.getAttribute('label') || 'Like'
    reflect(button, 'aria-label', `${label.textContent} ${this.getAttribute('subject') ?? ''}`.trim())
  }

  /** Updates once the page has made all its changes: a framework moves an element, and writes attributes, in steps. */
  #plan(): void {
    if (this.#planned) return
    this.#planned = true
    queueMicrotask(() => {
      this.#planned = false
      this.#update()
    })
  }

  /** Follows the present video. What the Viewer knows wins over the page's attributes, which may be older. */
  #update(): void {
    const stop = this.#stop
    this.#unwatch?.()
    this.#stop = this.#unwatch = undefined
    if (!connected.has(this)) {
      if (stop) this.#initial = { liked: this.#state.liked, total: this.#state.total } // for when it is put back
      return stop?.()
    }
    const [id, viewer, last, count] = [this.videoId, this.viewer, this.#followed, this.#counts]
    const other = last.id !== undefined && id !== last.id
    const initial = other ? this.#given : { ...this.#initial, ...this.#given }
    // A page does not write a `pressed` that stays, but one that the element has set says nothing of another video.
    if (this.#given.total !== undefined) initial.liked ??= this.#givenPressed && this.hasAttribute('pressed')
    if (!other) initial.total = (last.viewer && this.#state.total) ?? initial.total
    const same = viewer && viewer === last.viewer && id === last.id
    if (!same) this.#say('')
    this.#followed = { id, viewer }
    this.#initial = initial
    this.#given = {}
    this.#name()
    this.formDisabledCallback()
    this.#show(same ? this.#state : initial)
    if (id !== undefined && viewer) {
      this.#stop = viewer.follow(id, (state) => this.#show(state), { count, live: !isOff(this, 'live'), initial, ticket: this.ticket })
      if (count) this.#unwatch = whileVisible(this, () => viewer.counter.prefer(id))
    }
    stop?.() // only now, so that the counts of the same video are kept
  }

  get #counts(): boolean {
    return !isOff(this, 'count')
  }

  #show(state: Partial<LikeState>): void {
    const { liked, total, stale, pending, delayed, signedOut, error } = state
    const { button, heart, count } = this.#parts!
    const last = this.#state
    this.#state = state
    reflect(button, 'aria-pressed', !!liked)
    reflect(heart, 'fill', liked ? 'currentColor' : 'none')
    count.textContent = this.#counts ? written(this, total) : ''
    this.#showing = true
    for (const [name, on] of Object.entries({ pressed: liked, pending, delayed, stale, 'signed-out': signedOut })) reflect(this, name, on ? '' : null)
    reflect(this, 'error', error?.message)
    markTicket(this, error, last.error)
    if (!this.hasAttribute('tabindex')) this.tabIndex = 0 // a dialog's focus trap does not look into shadow roots
    this.#showing = false
    const flipped = !liked !== !last.liked
    if (flipped || !delayed !== !last.delayed || (isOfTicket(error) !== isOfTicket(last.error) && (delayed || !error))) this.#sayDelay()
    // A click of an earlier page has no promise that would tell of its end.
    if (flipped && last.pending && !pending && error && 'kind' in error) this.#sayWhy(error as LikeError)
    if (error && error.message !== last.error?.message) report(this, error)
  }

  #click(event: Event): void {
    keepFromAncestors(event)
    if (this.#planned) this.#update()
    const { id, viewer } = this.#followed
    this.#sayDelay()
    if (id === undefined || !viewer) return this.#show({ ...this.#state, error: new Error('like counter: <like-button> needs a video and a viewer') })
    if (this.#clicks?.id !== id || this.#clicks.ended) this.#clicks = { id, before: this.#state.liked }
    const clicks = this.#clicks
    this.#initial = {} // the click is newer
    viewer.toggle(id).then((liked) => {
      const tells = !clicks.ended && liked !== clicks.before
      clicks.ended = true
      if (tells) this.dispatchEvent(new CustomEvent<LikeChange>('likechange', { bubbles: true, composed: true, detail: { video: String(id), liked } }))
    }, (error: LikeError) => {
      const { kind = 'failed', remedy } = error
      clicks.ended = true
      if (id !== this.videoId) return
      // MooTools replaces Event.
      if (kind === 'signed-out' && !this.dispatchEvent(new CustomEvent('signedout', { bubbles: true, composed: true, cancelable: true }))) return
      if (remedy) logOnce('warn', remedy)
      if (kind === 'failed' && this.#state.signedOut) report(this, error) // the state of nobody has no error
      this.#sayWhy(error)
    })
  }

  /** Tells of a delayed click, or hides the message. If nothing renews a ticket, only the next page load brings one. */
  #sayDelay(): void {
    const { delayed, error } = this.#state
    const stuck = isOfTicket(error) && !this.#followed.viewer?.counter.tickets.renewal
    this.#say(delayed ? this.#text(stuck ? 'ticket' : 'delayed') : '')
  }

  /** Tells why a click had no effect. A page's own `refused-text` wins over our texts of limits, for its language. */
  #sayWhy({ kind = 'failed', limit }: LikeError): void {
    const own = (name: string) => this.getAttribute(`${name}-text`)
    this.#say((limit && (own(`${limit}-limit`) ?? own(kind) ?? texts[`${limit}-limit`])) ?? this.#text(kind))
  }

  #text(kind: keyof typeof texts): string {
    return this.getAttribute(`${kind}-text`) ?? texts[kind]
  }

  #say(text: string): void {
    this.#parts!.message.say(text)
  }
}
