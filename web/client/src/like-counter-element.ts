import { heart } from './heart.js'
import { LikeCounter, type VideoId } from './index.js'

// The element takes the page's font and color. A page can override them with ::part(heart) and ::part(count).
const look = `
  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }
  :host([hidden]) { display: none }
  :host([stale]) { opacity: 0.6 }
  svg { width: 1.1em; height: 1.1em; fill: #d6336c }
  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }`

const counters = new Map<string, LikeCounter>()

/** Returns the LikeCounter for a gateway. All elements that use this gateway share one LikeCounter. */
export function counterOf(gateway: string): LikeCounter {
  const url = gateway.replace(/\/+$/, '')
  const counter = counters.get(url) ?? new LikeCounter(url)
  counters.set(url, counter)
  return counter
}

// HTMLElement does not exist outside a browser, for example in server-side rendering. There the class extends Object.
const Element = (globalThis.HTMLElement ?? Object) as typeof HTMLElement

/**
 * <like-counter video="cat" gateway="https://likes.example"> shows a heart and the video's likes. While the number may
 * be out of date, the element has the attribute `stale`. If there is no number to show, the attribute `error` has the
 * reason, and the element fires the event `error`, which is logged unless a listener calls preventDefault.
 */
export class LikeCounterElement extends Element {
  static readonly observedAttributes = ['video', 'gateway']
  /** Returns the gateway's URL for an element that has no attribute `gateway`; '' means the page's own origin. */
  static gatewayOf: (element: Element) => string = () => ''
  #stop: (() => void) | undefined
  #assigned: VideoId | null | undefined // kept as it came, so that a rounded number or an object is refused

  /** The attribute `video`. */
  get video(): string | null {
    return this.getAttribute('video')
  }

  set video(id: VideoId | null | undefined) {
    this.#assigned = id
    this.#reflect('video', id)
  }

  /** The attribute `gateway`. */
  get gateway(): string | null {
    return this.getAttribute('gateway')
  }

  set gateway(url: string | URL | null | undefined) {
    this.#reflect('gateway', url)
  }

  connectedCallback(): void {
    // A property that was set before the element was defined hides the accessor of the same name.
    for (const name of LikeCounterElement.observedAttributes) {
      const early = Object.getOwnPropertyDescriptor(this, name)
      if (early && Reflect.deleteProperty(this, name)) Reflect.set(this, name, early.value)
    }
    if (!this.shadowRoot) draw(this.attachShadow({ mode: 'open' }))
    this.#follow()
  }

  disconnectedCallback(): void {
    this.#stop?.()
    this.#stop = undefined
  }

  attributeChangedCallback(): void {
    if (this.#stop) this.#follow()
  }

  #reflect(name: string, value: unknown): void {
    if (value === null || value === undefined) this.removeAttribute(name)
    else if (String(value) !== this.getAttribute(name)) this.setAttribute(name, String(value))
  }

  #follow(): void {
    this.#stop?.()
    const [count, word] = this.shadowRoot!.querySelectorAll('span, i')
    const show = (number: string, unit: string, stale: boolean) => {
      count!.textContent = number
      word!.textContent = unit
      this.toggleAttribute('stale', stale)
      this.removeAttribute('error')
    }
    show('–', '', false)
    const id = this.video
    const counter = counterOf(this.gateway ?? LikeCounterElement.gatewayOf(this))
    this.#stop = counter.follow(
      id ? [id === String(this.#assigned) ? (this.#assigned ?? id) : id] : [],
      ({ total, stale }) => show(Math.max(0, total).toLocaleString(), total === 1 ? ' like' : ' likes', stale),
      (error) => {
        const { message } = error
        this.setAttribute('error', message)
        if (this.dispatchEvent(new ErrorEvent('error', { error, message, cancelable: true }))) console.error(error)
      },
    )
  }
}

/** Fills an element's shadow root. A strict page would block both innerHTML (Trusted Types) and a <style>. */
function draw(root: ShadowRoot): void {
  const style = new CSSStyleSheet()
  style.replaceSync(look)
  root.adoptedStyleSheets = [style]
  const svg = (name: string, attributes: Record<string, string>) => {
    const element = document.createElementNS('http://www.w3.org/2000/svg', name)
    for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, value)
    return element
  }
  const icon = svg('svg', { part: 'heart', viewBox: '0 0 24 24', 'aria-hidden': 'true' })
  icon.append(svg('path', { d: heart }))
  const count = document.createElement('span')
  count.setAttribute('part', 'count')
  root.append(icon, count, document.createElement('i'))
}
