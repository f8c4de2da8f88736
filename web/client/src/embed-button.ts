// A gateway serves this module as /like-button.js. It has all elements and loads no other file, which a cache might
// hold in another version.

import './embed.js'
import { LikeButtonElement } from './button.js'
import { defaultViewerOf } from './default-viewers.js'
import { define } from './dom.js'
import { LikeHeartsElement } from './like-hearts-element.js'

const script = import.meta.url
const gateway = new URL('.', script).href

// Until the site sets its own Viewer, the buttons show this gateway's counts, and nobody is signed in.
LikeButtonElement.viewer ??= defaultViewerOf(gateway)
LikeHeartsElement.defaultGateway = gateway
define('like-hearts', LikeHeartsElement)

export * from './button.js'
export { Hearts } from './hearts.js'
export { renewTickets } from './renewal.js'
