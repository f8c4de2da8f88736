// What the elements share. A strict page would block both innerHTML (Trusted Types) and a <style>.

import { attempt } from './attempt.js'
import { heart } from './heart.js'
import { isOfTicket } from './like-error.js'
import { logOnce } from './log.js'

/** HTMLElement, or Object outside a browser, for example in server-side rendering. */
export const Element = (globalThis.HTMLElement ?? Object) as typeof HTMLElement

/** Defines an element, and returns its class, which is that of another copy of the script if that one came first. */
export function define<T extends CustomElementConstructor>(name: string, own: T): T {
  const first = globalThis.customElements?.get(name)
  if (!first) globalThis.customElements?.define(name, own)
  return first && 'video' in first.prototype ? (first as T) : own
}

/** Gives an element a shadow root. That hides the element's own text, so all that can fail comes first. */
export function draw(host: HTMLElement, look: string, ...parts: Node[]): void {
  const sheet = attempt(() => {
    const sheet = new CSSStyleSheet()
    sheet.replaceSync(look)
    return sheet
  })
  if (!sheet) parts.push(Object.assign(document.createElement('style'), { textContent: look }))
  const root = host.attachShadow({ mode: 'open', delegatesFocus: parts[0]?.nodeName === 'BUTTON' })
  root.append(...parts)
  if (sheet) root.adoptedStyleSheets = [sheet]
  if (document.readyState === 'loading') document.addEventListener('DOMContentLoaded', () => checkEndTag(host))
  else checkEndTag(host)
}

const longestText = 30 // characters in an element's own text, such as "1,402 people like this", without spaces

/** Warns of <like-button />. HTML ignores the slash, so the element takes in the rest of its parent, and hides it. */
function checkEndTag(host: HTMLElement): void {
  if (host.nextSibling) return
  if (host.querySelector('p,[video]') || host.textContent!.replace(/\s/g, '').length > longestText) {
    logOnce('warn', `like counter: this element hides its content; end it with </${host.localName}>, not with />`, host)
  }
}

/** Returns a new element that a page can style with ::part(name). */
export function part(tag: string, name: string): HTMLElement {
  const element = document.createElement(tag)
  element.setAttribute('part', name)
  return element
}

/** Returns a new heart, which screen readers skip. Its attributes serve where no style sheet is possible. */
export function heartIcon(): SVGElement {
  const svg = (name: string, attributes: Record<string, string>) => {
    const element = document.createElementNS('http://www.w3.org/2000/svg', name)
    for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, value)
    return element
  }
  const icon = svg('svg', { part: 'heart', viewBox: '0 0 24 24', width: '1em', stroke: 'currentColor', 'aria-hidden': 'true' })
  icon.append(svg('path', { d: heart }))
  return icon
}

/** Sets properties again that were set before the element was defined, since they hide its accessors. */
export function upgrade(host: HTMLElement, names: readonly string[]): void {
  for (const name of names) {
    const early = Object.getOwnPropertyDescriptor(host, name)
    if (early && Reflect.deleteProperty(host, name)) Reflect.set(host, name, early.value)
  }
}

/** Sets an attribute, or removes it if the value is missing. */
export function reflect(host: globalThis.Element, name: string, value: unknown): void {
  if (value === null || value === undefined) host.removeAttribute(name)
  else if (String(value) !== host.getAttribute(name)) host.setAttribute(name, String(value))
}

/** Reports whether an attribute's value means yes. Some frameworks write "false" instead of removing the attribute. */
export const isOn = (value: string | null): boolean => value !== null && value !== 'false'

/** Reports whether a feature's attribute switches it off. */
export const isOff = (host: HTMLElement, name: string): boolean => /^(off|false)$/i.test(host.getAttribute(name) ?? '')

/** Returns the number in an attribute `total`, if it is a whole one. */
export const totalOf = (value: string | null): number | undefined => (/^-?\d+$/.test(value ?? '') ? Number(value) : undefined)

/** Returns the language of an element's surroundings; undefined if `lang` is missing, or is no language tag. */
export function languageOf(element: globalThis.Element | undefined): string | undefined {
  const lang = element && (element.closest('[lang]')?.getAttribute('lang') ?? languageOf((element.getRootNode() as ShadowRoot).host))
  return attempt(() => Intl.getCanonicalLocales(lang?.replaceAll('_', '-'))[0])
}

/** Writes a number of likes in the language of the element's surroundings, or a dash if it is unknown. */
export function written(host: HTMLElement, total: number | undefined): string {
  if (total === undefined) return '–'
  return Math.max(0, total).toLocaleString(languageOf(host), isOn(host.getAttribute('compact')) ? { notation: 'compact' } : {})
}

const watchers = new WeakMap<object, (visible: boolean) => void>()
let observer: IntersectionObserver | undefined

/** Calls `begin` when an element comes near the window, and its result when it leaves. Returns a function that ends this. */
export function whileVisible(host: HTMLElement, begin: () => () => void): () => void {
  if (typeof IntersectionObserver === 'undefined') return () => undefined // as in a site's tests with jsdom
  let end: (() => void) | undefined
  const watcher = (visible: boolean) => {
    end?.()
    end = visible ? begin() : undefined
  }
  observer ??= new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) watchers.get(target)?.(isIntersecting)
  }, { rootMargin: '25%' })
  watchers.set(host, watcher)
  observer.observe(host)
  return () => {
    observer!.unobserve(host)
    watchers.delete(host)
    watcher(false)
  }
}

/** Sets or removes the attribute `needs-ticket`. Fires `ticketneeded` if the error is a new one of that kind. */
export function markTicket(host: HTMLElement, error: Error | undefined, before: Error | undefined): void {
  reflect(host, 'needs-ticket', isOfTicket(error) ? '' : null)
  if (!isOfTicket(error) || error === before) return
  const detail = { video: host.getAttribute('video') }
  // A listener may set the new ticket at once.
  queueMicrotask(() => host.dispatchEvent(new CustomEvent('ticketneeded', { bubbles: true, composed: true, detail })))
}

/** Sets the attribute `error` and fires the event `error`, which is logged with any advice unless a listener calls preventDefault. */
export function report(host: HTMLElement, error: Error, advice?: string): void {
  const { message } = error
  reflect(host, 'error', message)
  if (!host.dispatchEvent(new ErrorEvent('error', { error, message, cancelable: true }))) return
  logOnce('error', error)
  if (advice) logOnce('warn', advice)
}
