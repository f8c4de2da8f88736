// A gateway serves this module as /like-counter.js. A page of another origin needs no other script.

import { define } from './dom.js'
import { LikeCounterElement } from './like-counter-element.js'

/** Returns the URL of the gateway that serves a script. */
const gatewayOf = (script: string): string => new URL('.', script).href

// A page may have the scripts of several gateways, but can define an element only once. So the first script
// defines <like-counter> for all gateways, and each element uses the gateway of the nearest preceding script.
LikeCounterElement.gatewayOf = (element) => {
  const before = [...document.querySelectorAll<HTMLScriptElement>('script[src]')].filter(
    (script) =>
      /\/like-counter\.js(\?|$)/.test(script.src) && // the page may have other scripts with a similar name
      script.compareDocumentPosition(element) === Node.DOCUMENT_POSITION_FOLLOWING,
  )
  return gatewayOf(before.at(-1)?.src ?? import.meta.url)
}
define('like-counter', LikeCounterElement)

export { LikeCounter } from './index.js'
export { renewTickets } from './renewal.js'
