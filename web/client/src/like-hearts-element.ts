import { draw, heartIcon, isOn, markTicket, part, reflect, report, upgrade, written } from './dom.js'
import { Hearts, type HeartsState } from './hearts.js'
import type { VideoId } from './ids.js'
import { isOfTicket } from './like-error.js'
import { Message, messageLook } from './message.js'
import { Rising, risingLook } from './rising.js'
import { VideoElement } from './video-element.js'

// The element takes the page's font and color.
const look =
  ':host{position:relative;display:inline-flex;align-items:center}' +
  ':host([hidden]),[part=message]:empty{display:none!important}' +
  'button{display:grid;place-items:center;flex:none;width:max(44px,2.75em);height:max(44px,2.75em);padding:0;font:inherit;color:inherit;' +
  'background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);' +
  'border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation;-webkit-tap-highlight-color:#0000}' +
  'button:hover:where(:enabled){border-color:currentColor}' +
  'button:disabled{opacity:.5;cursor:default}' +
  ':host([delayed]) button{border-style:dashed}' +
  'button:focus-visible{outline:2px solid;outline-offset:2px}' +
  'svg{width:1.5em;height:1.5em;color:var(--like-color,#d6336c);fill:currentColor;stroke:none}' +
  // Fast taps would select the number.
  '[part=count]{margin-inline:.6em .3em;font-variant-numeric:tabular-nums;white-space:nowrap;-webkit-user-select:none;user-select:none}' +
  ':host([stale]) [part=count]{opacity:.6}' +
  risingLook +
  messageLook +
  '@media(prefers-reduced-motion:no-preference){button svg{transition:scale .15s}button:enabled:active svg{scale:.75}}' +
  '@media(forced-colors:active){svg{color:Highlight}}'

const texts = {
  delayed: 'Not sent yet. Your hearts will be sent later.',
  failed: 'Some hearts were not saved.',
  ticket: 'Reload the page to send hearts.',
}

type Parts = { button: HTMLButtonElement; count: HTMLElement; rising: Rising; message: Message }

/**
 * <like-hearts video="live" ticket="h…"> sends a heart for each tap, and shows everybody's hearts rising beside their
 * count. It has the attributes `pending`, `delayed`, `stale`, `needs-ticket` and `error` while they apply.
 */
export class LikeHeartsElement extends VideoElement {
  static readonly observedAttributes = ['video', 'ticket', 'gateway', 'label', 'subject', 'compact', 'lang', 'disabled']
  /** The gateway of the elements without the attribute `gateway`; '' means the page's own origin. */
  static defaultGateway = ''
  #parts: Parts | undefined
  #followed: { id?: VideoId | undefined; gateway?: string; hearts?: Hearts } = {}
  #state: Partial<HeartsState> = {}
  #own = 0 // taps whose hearts have risen, but which the state lacks yet
  #planned = false
  #stop: (() => void) | undefined

  connectedCallback(): void {
    upgrade(this, ['video', 'ticket', 'gateway'])
    this.#parts ??= this.#draw()
    this.#update()
  }

  disconnectedCallback(): void {
    this.#plan()
  }

  attributeChangedCallback(): void {
    if (this.#parts) this.#plan()
  }

  #draw(): Parts {
    const parts = { button: part('button', 'button') as HTMLButtonElement, count: part('span', 'count'), rising: new Rising() }
    const message = new Message(parts.button)
    parts.count.id = 'count'
    parts.button.setAttribute('aria-describedby', 'count') // a live region would never stop talking
    parts.button.append(heartIcon())
    parts.button.onclick = () => this.#tap()
    draw(this, look, parts.button, parts.count, parts.rising.region, message.region)
    return { ...parts, message }
  }

  /** Updates once the page has made all its changes, since it may write the ticket of the next video before its id. */
  #plan(): void {
    if (this.#planned) return
    this.#planned = true
    queueMicrotask(() => {
      this.#planned = false
      this.#update()
    })
  }

  #update(): void {
    const stop = this.#stop
    this.#stop = undefined
    if (this.isConnected) this.#follow()
    stop?.() // only now, so that the counts of the same video are kept
  }

  /** Follows the present video. The taps on an earlier one are still sent. */
  #follow(): void {
    const { button, message } = this.#parts!
    button.disabled = isOn(this.getAttribute('disabled'))
    button.setAttribute('aria-label', `${this.getAttribute('label') || 'Send a heart'} ${this.getAttribute('subject') ?? ''}`.trim())
    const [id, gateway] = [this.videoId, this.gateway ?? LikeHeartsElement.defaultGateway]
    if (id !== this.#followed.id || gateway !== this.#followed.gateway) {
      this.#followed = { id, gateway }
      this.#show({})
      message.say('')
      try {
        if (id !== undefined) this.#followed.hearts = new Hearts(id, { gateway })
      } catch (error) {
        this.#show({ error: error as Error })
      }
    }
    this.#show(this.#state)
    const { hearts } = this.#followed
    if (!hearts) return
    hearts.counter.setTicket(id!, this.ticket)
    const ends = [hearts.follow((state) => this.#show(state)), hearts.counter.prefer(id!)]
    this.#stop = () => ends.forEach((end) => end())
  }

  #tap(): void {
    if (this.#planned) this.#update()
    if (!this.#followed.hearts?.tap()) return this.#say('failed')
    this.#own++
    this.#parts!.rising.add(1, true)
  }

  #show(state: Partial<HeartsState>): void {
    const [{ total, stale, pending, delayed, error }, last] = [state, this.#state]
    const { count, rising } = this.#parts!
    this.#state = state
    count.textContent = written(this, total)
    if (total !== undefined && last.total !== undefined) rising.add(total - last.total - this.#own, false)
    this.#own = 0
    for (const [name, on] of Object.entries({ pending, delayed, stale })) reflect(this, name, on ? '' : null)
    reflect(this, 'error', error?.message)
    markTicket(this, error, last.error)
    const isNew = error && error.message !== last.error?.message
    // If nothing renews a ticket, only the next page load brings one.
    const stuck = isOfTicket(error) && !(pending && this.#followed.hearts?.counter.tickets.renewal)
    if (last.pending && !pending && error && 'kind' in error) this.#say(stuck ? 'ticket' : 'failed')
    else if (!delayed !== !last.delayed || (delayed && isNew) || (last.error && !error)) this.#say(delayed ? (stuck ? 'ticket' : 'delayed') : undefined)
    if (isNew) report(this, error)
  }

  #say(kind: keyof typeof texts | undefined): void {
    this.#parts!.message.say(kind ? (this.getAttribute(`${kind}-text`) ?? texts[kind]) : '')
  }
}
