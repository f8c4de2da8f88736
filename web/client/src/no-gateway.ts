// The advice for a page that asks the wrong server, as it does if it loads a copy of the script from its own site.

/** Reports whether a failed request may have gone to a server that is no gateway. Without an answer, it has no status. */
export const isAstray = (status: number | undefined): boolean => [undefined, 200, 403, 404].includes(status)

export const noGateway = (url: string): string =>
  `like counter: no gateway answers at ${url || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`
