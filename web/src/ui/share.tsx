import { createElement, useRef, useState, type ReactNode } from 'react'
import '../../client/src/element'
import { counterOf } from '../../client/src/counters'
import { LikeCounterContext, useLikes } from '../../client/src/react'
import { number } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'

/** Offers a link to a video's page with the query `search`, and ways to show the video's likes elsewhere. */
export function Share({ id, search }: { id: string; search: string }) {
  const { route, address } = useServices()
  const { viewers, tickets } = useStore(address.config)
  const open = tickets !== 'all' // otherwise a sample would need a ticket
  // Escape parentheses as well: the badge's address is used in Markdown, where a parenthesis would end the address.
  const segment = encodeURIComponent(id).replace(/\(/g, '%28').replace(/\)/g, '%29')
  const badge = address.of(`videos/${segment}/badge.svg${open ? '' : '?ticket=TICKET'}`)
  const attribute = id.replace(/&/g, '&amp;').replace(/"/g, '&quot;')
  const snippet = (element: string, size: string) =>
    `<script type="module" src="${address.of(`${element}.js`)}" onerror="setTimeout(() => import(src + '?' + Date.now()).catch(onerror), 10000)"></script>` +
    `<style>${element} { display: inline-flex; align-items: center; vertical-align: middle; ${size} }</style>` +
    `<${element} video="${attribute}"${!open || (tickets && element === 'like-button') ? ' ticket="TICKET"' : ''}></${element}>`
  const gateway = address.of('.')
  return (
    <section className="share" aria-labelledby="share-title">
      <h2 id="share-title">Share</h2>
      {tickets && (
        <p>
          Replace TICKET with a ticket from your site, or from <code>counter ticket</code>.
        </p>
      )}
      <Copyable name="Link" text={route.of({ video: id }) + search}>
        to this video
      </Copyable>
      {viewers && (
        <Copyable name="Button" text={snippet('like-button', 'min-width: 11em; min-height: 2.5em')}>
          for your site's guests or users
        </Copyable>
      )}
      <Copyable name="Live count" text={snippet('like-counter', 'min-width: 6em; height: 1.5em')}>
        for any web page {open && createElement('like-counter', { video: id, gateway })}
      </Copyable>
      <Copyable name="Hook" text={`const [likes] = useLikes([${JSON.stringify(id)}]${open ? '' : `, { tickets: { ${JSON.stringify(id)}: "TICKET" } }`})`}>
        for React, from web/client
        {open && (
          <LikeCounterContext value={counterOf(gateway)}>
            <Hooked id={id} />
          </LikeCounterContext>
        )}
      </Copyable>
      <Copyable name="Badge" text={`![likes](${badge})`}>
        for a README {open && <img src={badge} alt="" height="20" />}
      </Copyable>
    </section>
  )
}

/** Shows what the hook useLikes returns. */
function Hooked({ id }: { id: string }) {
  const [likes] = useLikes([id])
  const total = likes && Math.max(0, likes.total)
  return <output aria-live="off">{`${number(total)} ${total === 1 ? 'like' : 'likes'}`}</output>
}

/** A text with a button that copies it. The component's children describe the text. */
function Copyable({ name, text, children }: { name: string; text: string; children: ReactNode }) {
  const { statusText } = useServices()
  const field = useRef<HTMLInputElement>(null)
  const [copied, setCopied] = useState(false)
  const copy = async () => {
    field.current!.select()
    // navigator.clipboard exists only on HTTPS pages; the older execCommand works on all pages.
    const done = await (navigator.clipboard?.writeText(text) ?? Promise.reject()).then(() => true, () => document.execCommand('copy'))
    if (!done) return // copying failed, but the text is selected, so the user can copy it by hand
    statusText.set(`${name} copied.`)
    setCopied(true)
    setTimeout(() => setCopied(false), 2000)
  }
  return (
    <div className="copyable">
      <p>
        <b>{name}</b> {children}
      </p>
      <input ref={field} readOnly value={text} aria-label={name} onFocus={(event) => event.currentTarget.select()} />
      <button type="button" onClick={() => void copy()} aria-label={`Copy ${name.toLowerCase()}`}>
        {copied ? 'Copied' : 'Copy'}
      </button>
    </div>
  )
}
