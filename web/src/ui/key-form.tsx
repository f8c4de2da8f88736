import { useState, type FormEvent } from 'react'
import { useServices } from '../services'

/** Stands in for the page or the overview while it needs a key, and this tab has none. */
export function KeyForm() {
  const { key } = useServices()
  const [typed, setTyped] = useState('')
  const [trouble, setTrouble] = useState<string>()
  const submit = (event: FormEvent) => {
    event.preventDefault()
    void key.enter(typed).then(setTrouble)
  }
  return (
    <form className="key-form" onSubmit={submit}>
      <h1>This page is private</h1>
      <p className="lead">
        On your server, <code>sudo likes overview</code> or <code>counter key --read-only</code> makes a read-only key, which this
        browser remembers. A server key is kept only until you close this tab.
      </p>
      <label htmlFor="key">Read-only key or server key</label>
      <div>
        <input id="key" type="password" required autoComplete="current-password" value={typed} onChange={(event) => setTyped(event.target.value)} />
        <button>Open</button>
      </div>
      <p role="alert">{trouble}</p>
    </form>
  )
}
