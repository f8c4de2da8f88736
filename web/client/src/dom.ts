// What <like-counter> and <like-button> share. A strict page would block both innerHTML (Trusted Types) and a <style>.

import { heart } from './heart.js'

/** HTMLElement, or Object outside a browser, for example in server-side rendering. */
export const Element = (globalThis.HTMLElement ?? Object) as typeof HTMLElement

/** Gives an element a shadow root with a style sheet. */
export function adopt(host: HTMLElement, look: string): ShadowRoot {
  const root = host.attachShadow({ mode: 'open' })
  const style = new CSSStyleSheet()
  style.replaceSync(look)
  root.adoptedStyleSheets = [style]
  return root
}

/** Returns a new element that a page can style with ::part(name). */
export function part(tag: string, name: string): HTMLElement {
  const element = document.createElement(tag)
  element.setAttribute('part', name)
  return element
}

/** Returns a new heart, which screen readers skip. */
export function heartIcon(): SVGElement {
  const svg = (name: string, attributes: Record<string, string>) => {
    const element = document.createElementNS('http://www.w3.org/2000/svg', name)
    for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, value)
    return element
  }
  const icon = svg('svg', { part: 'heart', viewBox: '0 0 24 24', 'aria-hidden': 'true' })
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
export function reflect(host: HTMLElement, name: string, value: unknown): void {
  if (value === null || value === undefined) host.removeAttribute(name)
  else if (String(value) !== host.getAttribute(name)) host.setAttribute(name, String(value))
}

/** Sets the attribute `error` and fires the event `error`, which is logged unless a listener calls preventDefault. */
export function report(host: HTMLElement, error: Error): void {
  const { message } = error
  host.setAttribute('error', message)
  if (host.dispatchEvent(new ErrorEvent('error', { error, message, cancelable: true }))) console.error(error)
}
