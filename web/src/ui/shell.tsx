import type { ReactNode } from 'react'

// The fixed part of the page. The HTML files have the same text, so that a browser shows it
// before the script has loaded; a test compares them.

/** The line at the top. `root` is the address of the list. */
export function Top({ root = './', children }: { root?: string; children?: ReactNode }) {
  return (
    <header className="top">
      <p className="name">
        <img src={`${root}icon.svg`} alt="" width="28" height="28" />
        <span>Like counter</span>
      </p>
      {children}
    </header>
  )
}

/** The title of the like generator's page, which generate.html has too. */
export function GeneratorTitle() {
  return (
    <h1 id="generator-title" tabIndex={-1}>
      Like generator
    </h1>
  )
}

/** The title, and the subject of the page. */
export function Title() {
  return (
    <>
      <h1 id="now-title">Likes, counted as they arrive</h1>
      <p className="lead">
        Every like falls into three windows. They tumble: when one ends, its count is final and the next begins at zero.
      </p>
    </>
  )
}
