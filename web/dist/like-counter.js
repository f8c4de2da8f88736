// client/src/attempt.ts
function Y(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var uo = /* @__PURE__ */ new Set();
function n(e, t, ...n) {
	uo.has(String(t)) || (uo.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var r = globalThis.HTMLElement ?? Object;
function i(e, t, ...n) {
	let r = Y(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => o(e)) : o(e);
}
var a = 30;
function o(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > a) && n("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function s(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ee = (e) => e !== null && e !== "false", te = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function ne(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ne(e.getRootNode().host));
	return Y(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
var re = /* @__PURE__ */ new WeakMap(), ie;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function ae(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function c(e, t, n) {
	ae(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function l(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function u(e, t) {
	return e.get(l(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function d(e, t, n) {
	return e.set(l(e, t), n), n;
}
// client/src/backoff.ts
var oe = 5e3, se = 6e4;
function ce({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var f = /* @__PURE__ */ new WeakMap(), p = /* @__PURE__ */ new WeakMap(), le = class {
	constructor() {
		c(this, f, 0), c(this, p, 0);
	}
	get waits() {
		return Date.now() < u(p, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? ce(e.cause) : 0;
		d(p, this, Date.now() + Math.max(r, Math.min(oe * (2 ** (d(f, this, (t = u(f, this), n = t++, t)), n) - 1), se)));
	}
	worked() {
		d(f, this, d(p, this, 0));
	}
}, 
// client/src/ids.ts
ue = 128, de = (e) => typeof e == "object" && e ? [...e] : [e], et = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function m(e, t) {
	return de(e).flatMap((e) => {
		let n = tt(e);
		return n === void 0 ? [String(e)] : (t(et(e, n), String(e)), []);
	});
}
function tt(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return tt(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > ue ? `the id has ${t} bytes of UTF-8; the limit is ${ue}` : void 0;
}
function nt(e) {
	throw e;
}
var rt = 7e3, it = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function at(e) {
	let t = e.filter((e) => !e.includes(",")).map(it), n = e.filter((e) => e.includes(",")).map((e) => `id=${it(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var ot = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function h(e, t) {
	ae(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function g(e) {
	"@babel/helpers - typeof";
	return g = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, g(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function _(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (g(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (g(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return g(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var st = /* @__PURE__ */ new WeakMap(), ct = /* @__PURE__ */ new WeakSet(), lt = class extends EventTarget {
	constructor(e) {
		super(), h(this, ct), _(this, "readyState", 0), _(this, "onerror", void 0), c(this, st, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		l(ct, this, ut).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, u(st, this).abort();
	}
};
async function ut(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: u(st, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) l(ct, this, dt).call(this, e);
	}
}
function dt(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var en = 20, tn = 5e3, nn = 3e4, rn = 2, an = () => !!Y(() => navigator.serviceWorker.controller), on = (e) => JSON.parse(e.data), v = /* @__PURE__ */ new WeakMap(), sn = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakSet(), T = /* @__PURE__ */ new WeakMap(), ln = class {
	constructor(e, t = 5e3) {
		h(this, cn), _(this, "works", !1), c(this, v, void 0), c(this, sn, void 0), c(this, y, new le()), c(this, b, !1), c(this, x, void 0), c(this, S, 1e400), c(this, C, void 0), c(this, w, void 0), c(this, T, () => {
			d(C, this, void 0);
			let e = u(v, this).wanted();
			if (ot?.removeEventListener("visibilitychange", u(T, this)), e && ot?.addEventListener("visibilitychange", u(T, this)), e && !ot?.hidden) return u(v, this).begin();
			l(cn, this, un).call(this), clearTimeout(u(w, this)), d(w, this, void 0), u(v, this).end?.();
		}), d(v, this, e), d(sn, this, t);
	}
	get opened() {
		return u(w, this) !== void 0;
	}
	update() {
		u(C, this) ?? d(C, this, setTimeout(u(T, this), en));
	}
	open() {
		l(cn, this, un).call(this), this.opened || this.pollLater(), d(b, this, u(y, this).waits);
		let e = u(v, this).url(), t = e && !u(b, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && Y(() => ((e) => an() ? new lt(e) : new EventSource(e))(e));
		if (!t) return !1;
		d(x, this, t), d(S, this, Date.now() + nn);
		let n = 1e400, r = () => d(S, this, Date.now() + rn * n);
		t.addEventListener("heartbeat", (e) => {
			n = on(e).every, r();
		});
		for (let [e, n] of Object.entries(u(v, this).events)) t.addEventListener(e, (e) => {
			this.works = !0, u(y, this).worked(), r(), n(on(e));
		});
		return t.onerror = () => {
			an() && t.close(), t.readyState === 2 && u(y, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, d(S, this, Date.now() + nn);
		}, !0;
	}
	pollLater(e = u(sn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(u(w, this)), d(w, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > u(S, this);
			e && this.works && u(v, this).silent?.(), (e || u(b, this) || u(x, this)?.readyState === 2 || Date.now() > t + tn) && this.open(), u(v, this).poll();
		}, e));
	}
};
function un() {
	u(x, this)?.close(), d(x, this, void 0), d(S, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var dn = 100, er = 5e3, E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakSet(), rr = class {
	constructor(e) {
		h(this, F), c(this, E, void 0), c(this, D, /* @__PURE__ */ new Map()), c(this, O, void 0), c(this, tr, new le()), c(this, nr, /* @__PURE__ */ new Set()), c(this, k, /* @__PURE__ */ new Set()), c(this, A, /* @__PURE__ */ new Set()), c(this, j, 0), c(this, M, void 0), c(this, N, !1), c(this, P, 0), d(E, this, e), d(O, this, new ln({
			wanted: () => sr.call(l(F, this)),
			begin: () => l(F, this, ir).call(this),
			end: () => this.end(),
			url: () => u(A, this).size > 0 ? e.url([...u(A, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => l(F, this, ur).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => l(F, this, lr).call(this, (e) => !u(O, this).works || !u(A, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(m(e, (e, t) => a.push(setTimeout(() => ni(i, e, t)))));
		for (let e of o) {
			let n = u(D, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			u(D, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return u(O, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = u(D, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && u(D, this).delete(e);
			}
			u(O, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return u(k, this).add(t), l(F, this, or).call(this, dn), () => void u(k, this).delete(t);
	}
	end() {
		clearTimeout(u(M, this)), d(M, this, void 0), d(j, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || u(tr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : u(E, this).cachedFor), r = u(P, this);
		for (let t of e) u(nr, this).add(t);
		try {
			var i;
			let r = await u(E, this).counts(e, (e, t) => l(F, this, dr).call(this, e, t), t);
			return u(tr, this).worked(), d(P, this, (i = u(P, this), ++i)), l(F, this, ur).call(this, r, n), sr.call(l(F, this)) || u(O, this).update(), !r.stale;
		} catch (t) {
			u(tr, this).failed(t), !u(O, this).works && r === u(P, this) && this.fresh(!0);
			for (let n of e) l(F, this, dr).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) u(nr, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== u(N, this) && (d(N, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of u(D, this).values()) e.likes && l(F, this, ei).call(this, e, e.likes);
	}
};
function ir() {
	let e = !u(O, this).opened;
	l(F, this, ar).call(this), l(F, this, lr).call(this, () => e);
}
function ar() {
	let { opened: e } = u(O, this), t = new Set([...u(k, this)].map(({ id: e }) => e)), n = l(F, this, cr).call(this, ti), r = u(E, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => u(A, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !u(A, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < u(j, this)) return l(F, this, or).call(this, Math.min(u(j, this) - Date.now(), er));
		d(j, this, Date.now() + er);
	}
	d(A, this, new Set(r)), u(O, this).open();
}
function or(e) {
	u(O, this).opened && (u(M, this) ?? d(M, this, setTimeout(() => {
		d(M, this, void 0), l(F, this, ar).call(this);
	}, e)));
}
function sr() {
	return [...u(D, this).values()].some((e) => ti(e) || !e.likes);
}
function cr(e) {
	return [...u(D, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function lr(e) {
	let t = l(F, this, cr).call(this, (t, n) => !u(nr, this).has(n) && (!t.likes || ti(t) && e(n)));
	this.read(t, u(O, this).works && t.some((e) => u(A, this).has(e)));
}
function ur({ videos: e, stale: t = u(N, this), as_of: n }, r) {
	this.fresh(r !== void 0 && u(O, this).works ? u(N, this) : t, n);
	for (let t of e) {
		let e = u(D, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), l(F, this, ei).call(this, e, t));
	}
}
function dr(e, t) {
	let n = u(D, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ni(r, e, t);
}
function ei(e, t) {
	let n = this.shown({
		...t,
		stale: u(N, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ti = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ni({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/requests.ts
var ri = 1e4, ii = (e) => String(e).replace(/\/+$/, ""), 
// client/src/gateway.ts
ai = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), ci = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakSet(), li = class {
	constructor(e = "", t = 200, n) {
		h(this, I), c(this, oi, void 0), c(this, si, void 0), c(this, ci, void 0), d(oi, this, ii(e)), d(si, this, t), d(ci, this, n);
	}
	async counts(e, t = nt) {
		let n = m(e, t), r = [];
		for (let e of this.groups(n)) r.push(await l(I, this, L).call(this, `videos/likes?${at(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(et(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ai(r)
		};
	}
	async history(e, t = {}) {
		m([e], nt);
		let { window: n, from: r, to: i, tz: a } = t;
		return l(I, this, L).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return m([e], nt), l(I, this, L).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return l(I, this, L).call(this, "videos/trending", {
			...e,
			of: "both"
		}, u(ci, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await l(I, this, L).call(this, `totals?${at(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ai(n)
		};
	}
	stream(e, t = "videos/likes") {
		return l(I, this, ui).call(this, `${t}/stream?${at(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return l(I, this, ui).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t) {
			let n = [], r = 1e400;
			for (let i of e) {
				let e = it(i).length + (i.includes(",") ? "&id=" : ",").length;
				(r + e > rt || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
			}
			return n;
		}(e, u(si, this));
	}
};
async function L(e, t, n) {
	let r = {
		...Y(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ri)
	}, i = await fetch(l(I, this, ui).call(this, e, t), r);
	if (i.ok) return i.json();
	let a = await i.json().catch(() => ({}));
	throw Error(`like counter: ${a.detail ?? `the gateway answered ${i.status}`}`, { cause: i });
}
function ui(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${u(oi, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var di = 1e3, R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakSet(), ea = class {
	constructor(e) {
		h(this, U), c(this, R, void 0), c(this, z, /* @__PURE__ */ new Set()), c(this, B, new ln({
			wanted: () => u(z, this).size > 0,
			begin: () => l(U, this, ta).call(this),
			end: () => l(U, this, na).call(this),
			url: () => u(R, this).url,
			events: {
				feed_state: ({ stale: e }) => l(U, this, ia).call(this, e),
				trending: (e) => l(U, this, aa).call(this, e)
			},
			silent: () => l(U, this, ia).call(this, !0),
			poll: () => void l(U, this, ra).call(this)
		})), c(this, V, new le()), c(this, H, void 0), d(R, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return u(H, this) && t(u(H, this)), u(z, this).add(t), u(B, this).update(), () => {
			u(z, this).delete(t), u(B, this).update();
		};
	}
};
function ta() {
	u(B, this).opened || u(B, this).pollLater(u(B, this).open() ? di : 0);
}
function na() {
	u(z, this).size === 0 && d(H, this, void 0);
}
async function ra() {
	if (u(B, this).works && u(H, this) || u(V, this).waits) return;
	let e = u(H, this);
	try {
		let t = await u(R, this).request();
		u(V, this).worked(), u(B, this).opened && (!u(B, this).works || u(H, this) === e) && l(U, this, aa).call(this, t);
	} catch (e) {
		u(V, this).failed(e), u(B, this).works || l(U, this, ia).call(this, !0);
	}
}
function ia(e) {
	u(H, this) && l(U, this, aa).call(this, {
		...u(H, this),
		stale: e
	});
}
function aa({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(u(H, this))) {
		d(H, this, r);
		for (let e of [...u(z, this)]) e(r);
	}
}
// client/src/windows.ts
var oa = {
	feed_state: (e) => ({
		...e,
		videos: []
	}),
	live_counts: ({ video_uid: e, total: t, windows: n, as_of: r }) => ({
		as_of: r,
		videos: [{
			id: e,
			total: t,
			windows: n
		}]
	})
}, sa = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), ca = class extends rr {
	constructor(...e) {
		super(...e), c(this, W, -1e400), c(this, G, void 0);
	}
	fresh(e, t) {
		!e && t && d(W, this, Math.max(u(W, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + u(W, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (u(G, this) ?? d(G, this, setTimeout(() => {
			d(G, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(u(G, this)), d(G, this, void 0);
	}
}, 
// client/src/index.ts
la = (e) => console.error(e), ua = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), da = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), eo = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakSet(), to = class extends li {
	constructor(...e) {
		super(...e), h(this, J), c(this, da, new ca({
			counts: (e, t) => l(J, this, no).call(this, e, t),
			cachedFor: 0,
			events: oa,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), c(this, K, new rr({
			counts: (e, t, n) => l(J, this, ro).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...oa,
				totals: ua
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => u(q, this) ? this.stream(e, "totals") : this.stream(e)
		})), c(this, q, !0), c(this, eo, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = la) {
		return u(da, this).follow(e, t, n);
	}
	followTotals(e, t, n = la, { live: r = !0 } = {}) {
		return u(K, this).follow(e, t, n, r);
	}
	refresh(e) {
		return u(K, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [u(da, this), u(K, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = u(eo, this).get(n) ?? new ea({
			request: () => this.trending(e),
			url: n
		});
		return u(eo, this).set(n, r), r.follow(t);
	}
};
async function no(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(sa)
	};
}
async function ro(e, t, n) {
	try {
		if (u(q, this)) return ua(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await l(J, this, no).call(this, e, t);
	return d(q, this, !1), r;
}
// client/src/counters.ts
var e = globalThis, io = e[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function ao(e) {
	let t = ii(e), n = io.get(t) ?? new to(t);
	return io.set(t, n), n;
}
// client/src/like-counter-element.ts
var oo, so = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", X = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), lo = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), t = class extends r {
	constructor(...e) {
		super(...e), h(this, $), c(this, X, void 0), c(this, co, {}), c(this, Z, {}), c(this, Q, void 0), c(this, lo, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		d(lo, this, e), s(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		s(this, "gateway", e);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, ["video", "gateway"]), this.shadowRoot || i(this, so, function() {
			let e = (e, t) => {
				let n = document.createElementNS("http://www.w3.org/2000/svg", e);
				for (let [e, r] of Object.entries(t)) n.setAttribute(e, r);
				return n;
			}, t = e("svg", {
				part: "heart",
				viewBox: "0 0 24 24",
				width: "1em",
				stroke: "currentColor",
				"aria-hidden": "true"
			});
			return t.append(e("path", { d: "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z" })), t;
		}(), function(e, t) {
			let n = document.createElement(e);
			return n.setAttribute("part", t), n;
		}("span", "count"), document.createElement("i")), l($, this, es).call(this);
	}
	disconnectedCallback() {
		u(X, this)?.call(this), d(X, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && d(Q, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), u(X, this) && (e === "video" || e === "gateway" || e === "live" ? l($, this, es).call(this) : n !== t && l($, this, ts).call(this, u(Z, this)));
	}
};
function es() {
	u(X, this)?.call(this);
	let e = function(e, t) {
		let n = e.getAttribute("video") || void 0;
		return n === String(t) ? t ?? n : n;
	}(this, u(lo, this)), t = ao(this.gateway ?? oo.gatewayOf(this)), r = u(co, this);
	d(co, this, {
		id: e,
		counter: t
	}), r.id !== void 0 && e !== r.id && d(Q, this, void 0), l($, this, ts).call(this, e === r.id && t === r.counter ? u(Z, this) : {});
	let i = t.followTotals(e === void 0 ? [] : [e], (e) => l($, this, ts).call(this, e), (e) => {
		l($, this, ts).call(this, {
			...u(Z, this),
			stale: (u(Z, this).total ?? u(Q, this)) !== void 0,
			error: e
		}), function(e, t) {
			let { message: r } = t;
			s(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: r,
				cancelable: !0
			})) && n("error", t);
		}(this, e);
	}, { live: !te(this, "live") }), a = e === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return ie ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) re.get(t)?.(n);
		}, { rootMargin: "25%" }), re.set(e, r), ie.observe(e), () => {
			ie.unobserve(e), re.delete(e), r(!1);
		};
	}(this, () => t.prefer(e));
	d(X, this, () => {
		i(), a?.();
	});
}
function ts(e) {
	let { total: t = u(Q, this), stale: n, error: r } = d(Z, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ne(e), ee(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), a.textContent = t === void 0 ? "" : ` ${l($, this, ns).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), s(this, "error", r?.message);
}
function ns(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ne(this)).select(e)}`) ?? t;
}
oo = t, _(t, "observedAttributes", [
	"video",
	"gateway",
	"live",
	"total",
	"compact",
	"lang",
	"stale",
	"error",
	"label",
	"label-zero",
	"label-one",
	"label-two",
	"label-few",
	"label-many"
]), _(t, "gatewayOf", () => ""), t.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", t);
export { to as LikeCounter, ao as counterOf };
