import { part } from './dom.js'

// The message lies over the page, and lets clicks through. As a popover, it also escapes every box that clips.
export const messageLook =
  '[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;' +
  'max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;' +
  'background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}' +
  '@supports selector(:popover-open){[part=message]{position:fixed}}' +
  '[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}'

const shownFor = 10_000 // milliseconds
const edge = 4 // pixels to the window's sides, at least

/** The message beside a button. */
export class Message {
  /** A screen reader announces only changes of a region that was there before, so this one is never hidden. */
  readonly region = part('div', 'status')
  readonly #text = part('span', 'message')
  readonly #button: HTMLElement
  #timer: ReturnType<typeof setTimeout> | undefined
  #frame = 0

  constructor(button: HTMLElement) {
    this.#button = button
    this.region.setAttribute('role', 'status')
    this.region.append(this.#text)
  }

  /** Shows a text for a while. An empty one hides the message. */
  say(text: string): void {
    clearTimeout(this.#timer)
    if (this.#frame) cancelAnimationFrame(this.#frame)
    this.#text.textContent = '' // WebKit misplaces a popover that it has laid out in its box before
    if (!text) return this.#text.removeAttribute('popover')
    this.#timer = setTimeout(() => this.say(''), shownFor)
    // With another position, the page's own style places the message.
    if ('showPopover' in this.#text && getComputedStyle(this.#text).position === 'fixed') this.#place()
    this.#text.textContent = text
  }

  /** Keeps the message at the button, and away from the window's edges. With CSS anchors, WebKit gives it no width. */
  #place(): void {
    const text = this.#text
    this.#frame = requestAnimationFrame(() => this.#place())
    if (!text.isConnected) return
    text.popover ??= 'manual'
    if (!text.matches(':popover-open')) text.showPopover()
    const { left, right, top, bottom } = this.#button.getBoundingClientRect()
    const { direction, marginTop } = getComputedStyle(text)
    const [width, height] = [text.offsetWidth, text.offsetHeight + 2 * parseFloat(marginTop)]
    const x = Math.min(direction === 'rtl' ? right - width : left, document.documentElement.clientWidth - width - edge)
    text.style.setProperty('--x', `${Math.max(edge, x)}px`)
    text.style.setProperty('--y', `${bottom + height > innerHeight ? Math.max(0, top - height) : bottom}px`)
  }
}
