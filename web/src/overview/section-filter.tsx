import { useEffect, useMemo, useState, type FormEvent, type ReactNode } from 'react'
import { readable } from '../format'
import { sectionName, suggestions } from './sections'

type Props = {
  section: string
  /** What the section turned out to mean, such as recipes/ for Recipes. */
  prefix: string
  ids: readonly string[]
  choose: (section: string) => void
}

/** A field for the section, and buttons for the sections of some ids. Typing narrows the buttons down. */
export function SectionFilter({ section, prefix, ids, choose }: Props): ReactNode {
  const [typed, setTyped] = useState<string>()
  useEffect(() => setTyped(undefined), [section])
  const offered = useMemo(() => suggestions(ids, prefix, typed ?? ''), [ids, prefix, typed])
  const apply = (next: string): void => {
    setTyped(undefined)
    choose(next)
  }
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    apply(typed?.trim() ?? section)
  }
  return (
    <form className="section-filter" onSubmit={submit}>
      <input
        name="section"
        aria-label="Section"
        placeholder="Filter by section"
        dir="auto"
        enterKeyHint="search"
        autoCapitalize="none"
        autoComplete="off"
        spellCheck={false}
        value={typed ?? readable(section)}
        onChange={({ target }) => setTyped(target.value)}
      />
      <button>Filter</button>
      {(section || offered.length > 0) && (
        <div role="group" aria-label="Suggestions">
          {['', ...offered].map((each) => (
            <button type="button" key={each} dir="auto" aria-pressed={each === prefix} onClick={() => apply(each)}>
              {each ? sectionName(each) : 'All'}
            </button>
          ))}
        </div>
      )}
    </form>
  )
}
