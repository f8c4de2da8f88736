// client/src/attempt.ts
function h(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var ds = /* @__PURE__ */ new Set();
function Q(e, t, ...n) {
	ds.has(String(t)) || (ds.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var r = globalThis.HTMLElement ?? Object;
function i(e, t, ...n) {
	let r = h(() => {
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
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > a) && Q("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function s(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ee = (e) => e !== null && e !== "false", te = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function ne(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ne(e.getRootNode().host));
	return h(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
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
async function st(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var ct = 4, lt = 2, e = globalThis, ut = e[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), dt = /* @__PURE__ */ new Map(), en = /* @__PURE__ */ new Set(), tn, nn = (e) => h(() => new URL(e, ot?.baseURI).origin) ?? "";
function rn({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? ct : lt, a = nn(e), o = [...ut.values()].filter((e) => nn(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let ee = dt.get(a);
	return ee === void 0 ? (tn ??= h(an), en.add(n), !1) : !ee.startsWith("http/1");
}
function an() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = nn(t);
			n === "fetch" && dt.set(e, r || dt.get(e) || "");
		}
		let t = [...en];
		en.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function g(e, t) {
	ae(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function _(e) {
	"@babel/helpers - typeof";
	return _ = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, _(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function v(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (_(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (_(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return _(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var on = /* @__PURE__ */ new WeakMap(), sn = /* @__PURE__ */ new WeakSet(), cn = class extends EventTarget {
	constructor(e) {
		super(), g(this, sn), v(this, "readyState", 0), v(this, "onerror", void 0), c(this, on, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		l(sn, this, ln).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, u(on, this).abort();
	}
};
async function ln(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: u(on, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) l(sn, this, un).call(this, e);
	}
}
function un(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var dn = 20, er = 5e3, tr = 3e4, nr = 2, rr = () => !!h(() => navigator.serviceWorker.controller), ir = (e) => JSON.parse(e.data), y = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakSet(), sr = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), cr = class {
	constructor(e, t = 5e3) {
		g(this, or), v(this, "works", !1), c(this, y, void 0), c(this, ar, void 0), c(this, b, new le()), c(this, x, !1), c(this, S, void 0), c(this, C, 1e400), c(this, w, void 0), c(this, T, void 0), c(this, sr, () => {
			u(x, this) && this.open();
		}), c(this, E, () => {
			d(w, this, void 0);
			let e = u(y, this).wanted();
			if (ot?.removeEventListener("visibilitychange", u(E, this)), e && ot?.addEventListener("visibilitychange", u(E, this)), e && !ot?.hidden) return u(y, this).begin();
			l(or, this, lr).call(this), clearTimeout(u(T, this)), d(T, this, void 0), u(y, this).end?.();
		}), d(y, this, e), d(ar, this, t);
	}
	get opened() {
		return u(T, this) !== void 0;
	}
	update() {
		u(w, this) ?? d(w, this, setTimeout(u(E, this), dn));
	}
	open() {
		l(or, this, lr).call(this), this.opened || this.pollLater();
		let e = u(y, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: u(y, this).lowPriority
		};
		d(x, this, u(b, this).waits || !rn(t, u(sr, this)));
		let n = !u(x, this) && h(() => ((e) => rr() ? new cn(e) : new EventSource(e))(e));
		if (!n) return !1;
		d(S, this, n), ut.set(this, t), d(C, this, Date.now() + tr);
		let r = 1e400, i = () => d(C, this, Date.now() + nr * r);
		n.addEventListener("heartbeat", (e) => {
			r = ir(e).every, i();
		});
		for (let [e, t] of Object.entries(u(y, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, u(b, this).worked(), i(), t(ir(e));
		});
		return n.onerror = () => {
			rr() && n.close(), n.readyState === 2 && u(b, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, d(C, this, Date.now() + tr);
		}, !0;
	}
	pollLater(e = u(ar, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(u(T, this)), d(T, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > u(C, this);
			e && this.works && u(y, this).silent?.(), (e || u(x, this) || u(S, this)?.readyState === 2 || Date.now() > t + er) && this.open(), u(y, this).poll();
		}, e));
	}
};
function lr() {
	u(S, this)?.close(), d(S, this, void 0), ut.delete(this), d(x, this, !1), d(C, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ur = 100, dr = 5e3, D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakSet(), ei = class {
	constructor(e) {
		g(this, R), c(this, D, void 0), c(this, O, /* @__PURE__ */ new Map()), c(this, k, void 0), c(this, A, new le()), c(this, j, /* @__PURE__ */ new Set()), c(this, M, /* @__PURE__ */ new Set()), c(this, N, /* @__PURE__ */ new Set()), c(this, P, 0), c(this, F, void 0), c(this, I, !1), c(this, L, 0), d(D, this, e), d(k, this, new cr({
			wanted: () => ii.call(l(R, this)),
			begin: () => l(R, this, ti).call(this),
			end: () => this.end(),
			url: () => u(N, this).size > 0 ? e.url([...u(N, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => l(R, this, si).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => l(R, this, oi).call(this, (e) => !u(k, this).works || !u(N, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(m(e, (e, t) => a.push(setTimeout(() => di(i, e, t)))));
		for (let e of o) {
			let n = u(O, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			u(O, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return u(k, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = u(O, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && u(O, this).delete(e);
			}
			u(k, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return u(M, this).add(t), l(R, this, ri).call(this, ur), () => void u(M, this).delete(t);
	}
	end() {
		clearTimeout(u(F, this)), d(F, this, void 0), d(P, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || u(A, this).waits) return !1;
		let n = Date.now() - (t ? 0 : u(D, this).cachedFor), r = u(L, this);
		for (let t of e) u(j, this).add(t);
		try {
			var i;
			let r = await u(D, this).counts(e, (e, t) => l(R, this, ci).call(this, e, t), t);
			return u(A, this).worked(), d(L, this, (i = u(L, this), ++i)), l(R, this, si).call(this, r, n), ii.call(l(R, this)) || u(k, this).update(), !r.stale;
		} catch (t) {
			u(A, this).failed(t), !u(k, this).works && r === u(L, this) && this.fresh(!0);
			for (let n of e) l(R, this, ci).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) u(j, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== u(I, this) && (d(I, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of u(O, this).values()) e.likes && l(R, this, li).call(this, e, e.likes);
	}
};
function ti() {
	let e = !u(k, this).opened;
	l(R, this, ni).call(this), l(R, this, oi).call(this, () => e);
}
function ni() {
	let { opened: e } = u(k, this), t = new Set([...u(M, this)].map(({ id: e }) => e)), n = l(R, this, ai).call(this, ui), r = u(D, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => u(N, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !u(N, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < u(P, this)) return l(R, this, ri).call(this, Math.min(u(P, this) - Date.now(), dr));
		d(P, this, Date.now() + dr);
	}
	d(N, this, new Set(r)), u(k, this).open();
}
function ri(e) {
	u(k, this).opened && (u(F, this) ?? d(F, this, setTimeout(() => {
		d(F, this, void 0), l(R, this, ni).call(this);
	}, e)));
}
function ii() {
	return [...u(O, this).values()].some((e) => ui(e) || !e.likes);
}
function ai(e) {
	return [...u(O, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function oi(e) {
	let t = l(R, this, ai).call(this, (t, n) => !u(j, this).has(n) && (!t.likes || ui(t) && e(n)));
	this.read(t, u(k, this).works && t.some((e) => u(N, this).has(e)));
}
function si({ videos: e, stale: t = u(I, this), as_of: n }, r) {
	this.fresh(r !== void 0 && u(k, this).works ? u(I, this) : t, n);
	for (let t of e) {
		let e = u(O, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), l(R, this, li).call(this, e, t));
	}
}
function ci(e, t) {
	let n = u(O, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) di(r, e, t);
}
function li(e, t) {
	let n = this.shown({
		...t,
		stale: u(I, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ui = ({ followers: e }) => [...e].some(({ live: e }) => e);
function di({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ea = ({ from: e, to: t }) => e || t ? "now" : "both", ta = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function na(e) {
	if (!("videos" in e)) return e;
	let { as_of: t, stale: n, ...r } = e;
	return {
		now: r,
		last: {
			start: r.start,
			end: r.start,
			videos: []
		},
		as_of: t,
		stale: n
	};
}
// client/src/requests.ts
var ra = 1e4, ia = (e) => String(e).replace(/\/+$/, ""), 
// client/src/gateway.ts
aa = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), oa = (e) => e.toISOString?.() ?? String(e), sa = /* @__PURE__ */ new WeakMap(), ca = /* @__PURE__ */ new WeakMap(), la = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), ua = class {
	constructor(e = "", t = 200, n) {
		g(this, z), c(this, sa, void 0), c(this, ca, void 0), c(this, la, void 0), d(sa, this, ia(e)), d(ca, this, t), d(la, this, n);
	}
	async counts(e, t = nt) {
		let n = m(e, t), r = [];
		for (let e of this.groups(n)) r.push(await l(z, this, B).call(this, `videos/likes?${at(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(et(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...aa(r)
		};
	}
	async history(e, t = {}) {
		m([e], nt);
		let { window: n, from: r, to: i, tz: a } = t;
		return l(z, this, B).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return m([e], nt), l(z, this, B).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r
		});
	}
	async trending(e = {}) {
		return na(await l(z, this, B).call(this, "videos/trending", {
			...e,
			window: ta(e),
			of: ea(e)
		}, u(la, this)));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await l(z, this, B).call(this, `totals?${at(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...aa(n)
		};
	}
	stream(e, t = "videos/likes") {
		return l(z, this, da).call(this, `${t}/stream?${at(e)}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return l(z, this, da).call(this, "videos/trending/stream", {
			window: ta(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ea(e),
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
		}(e, u(ca, this));
	}
};
async function B(e, t, n) {
	let r = {
		...h(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ra)
	}, i = await fetch(l(z, this, da).call(this, e, t), r);
	if (i.ok) return st(i);
	let a = await i.json().catch(() => ({}));
	throw Error(`like counter: ${a.detail ?? `the gateway answered ${i.status}`}`, { cause: i });
}
function da(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, oa(t)]]);
	return `${u(sa, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var eo = 1e3, V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakSet(), to = class {
	constructor(e) {
		g(this, K), c(this, V, void 0), c(this, H, /* @__PURE__ */ new Set()), c(this, U, new cr({
			wanted: () => u(H, this).size > 0,
			begin: () => l(K, this, no).call(this),
			end: () => l(K, this, ro).call(this),
			url: () => u(V, this).url,
			events: {
				feed_state: ({ stale: e }) => l(K, this, oo).call(this, e),
				trending: (e) => l(K, this, ao).call(this, e)
			},
			silent: () => l(K, this, oo).call(this, !0),
			poll: () => void l(K, this, io).call(this),
			lowPriority: !0
		})), c(this, W, new le()), c(this, G, void 0), d(V, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return u(G, this) && t(u(G, this)), u(H, this).add(t), u(U, this).update(), () => {
			u(H, this).delete(t), u(U, this).update();
		};
	}
};
function no() {
	u(U, this).opened || u(U, this).pollLater(u(U, this).open() ? eo : 0);
}
function ro() {
	u(H, this).size === 0 && d(G, this, void 0);
}
async function io() {
	if (u(U, this).works && u(G, this) || u(W, this).waits) return;
	let e = u(G, this);
	try {
		let t = await u(V, this).request();
		u(W, this).worked(), u(U, this).opened && (!u(U, this).works || u(G, this) === e) && l(K, this, so).call(this, t);
	} catch (e) {
		u(W, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && Q("error", n), u(U, this).works || l(K, this, oo).call(this, !0);
	}
}
function ao(e) {
	l(K, this, so).call(this, na(e));
}
function oo(e) {
	u(G, this) && l(K, this, so).call(this, {
		...u(G, this),
		stale: e
	});
}
function so({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(u(G, this))) {
		d(G, this, r);
		for (let e of [...u(H, this)]) e(r);
	}
}
// client/src/windows.ts
var co = {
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
}, lo = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), uo = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), es = class extends ei {
	constructor(...e) {
		super(...e), c(this, uo, -1e400), c(this, q, void 0);
	}
	fresh(e, t) {
		!e && t && d(uo, this, Math.max(u(uo, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + u(uo, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (u(q, this) ?? d(q, this, setTimeout(() => {
			d(q, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(u(q, this)), d(q, this, void 0);
	}
}, 
// client/src/index.ts
ts = (e) => console.error(e), ns = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), rs = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakMap(), os = /* @__PURE__ */ new WeakMap(), ss = /* @__PURE__ */ new WeakSet(), cs = class extends ua {
	constructor(...e) {
		super(...e), g(this, ss), c(this, rs, new es({
			counts: (e, t) => l(ss, this, ls).call(this, e, t),
			cachedFor: 0,
			events: co,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), c(this, is, new ei({
			counts: (e, t, n) => l(ss, this, us).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...co,
				totals: ns
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => u(as, this) ? this.stream(e, "totals") : this.stream(e)
		})), c(this, as, !0), c(this, os, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ts) {
		return u(rs, this).follow(e, t, n);
	}
	followTotals(e, t, n = ts, { live: r = !0 } = {}) {
		return u(is, this).follow(e, t, n, r);
	}
	refresh(e) {
		return u(is, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [u(rs, this), u(is, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = u(os, this).get(n) ?? new to(i);
		return u(os, this).set(n, a), a.follow(t);
	}
};
async function ls(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(lo)
	};
}
async function us(e, t, n) {
	try {
		if (u(as, this)) return ns(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await l(ss, this, ls).call(this, e, t);
	return d(as, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, ec = t[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map(), tc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
nc, rc = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", ic = ({ cause: e, name: t }) => e instanceof Response ? ((e) => [
	void 0,
	200,
	403,
	404
].includes(e))(e.status) : t !== "Error", J = /* @__PURE__ */ new WeakMap(), ac = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), oc = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakSet(), n = class extends r {
	constructor(...e) {
		super(...e), g(this, Z), c(this, J, void 0), c(this, ac, {}), c(this, Y, {}), c(this, X, void 0), c(this, oc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		d(oc, this, e), s(this, "video", e);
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
		})(this, ["video", "gateway"]), this.shadowRoot || i(this, rc, function() {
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
		}("span", "count"), document.createElement("i")), l(Z, this, sc).call(this);
	}
	disconnectedCallback() {
		u(J, this)?.call(this), d(J, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && d(X, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), u(J, this) && (e === "video" || e === "gateway" || e === "live" ? l(Z, this, sc).call(this) : n !== t && l(Z, this, $).call(this, u(Y, this)));
	}
};
function sc() {
	u(J, this)?.call(this);
	let e = function(e, t) {
		let n = e.getAttribute("video") || void 0;
		return n === String(t) ? t ?? n : n;
	}(this, u(oc, this)), t = ia(this.gateway ?? nc.gatewayOf(this)), n = function(e) {
		let t = ia(e), n = ec.get(t) ?? new cs(t);
		return ec.set(t, n), n;
	}(t), r = u(ac, this);
	d(ac, this, {
		id: e,
		counter: n
	}), r.id !== void 0 && e !== r.id && d(X, this, void 0), l(Z, this, $).call(this, e === r.id && n === r.counter ? u(Y, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => l(Z, this, $).call(this, e), (e) => {
		l(Z, this, $).call(this, {
			...u(Y, this),
			stale: (u(Y, this).total ?? u(X, this)) !== void 0,
			error: e
		}), function(e, t, n) {
			let { message: r } = t;
			s(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: r,
				cancelable: !0
			})) && (Q("error", t), n && Q("warn", n));
		}(this, e, ic(e) ? tc(t) : void 0);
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
	}(this, () => n.prefer(e));
	d(J, this, () => {
		i(), a?.();
	});
}
function $(e) {
	let { total: t = u(X, this), stale: n, error: r } = d(Y, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ne(e), ee(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), a.textContent = t === void 0 ? "" : ` ${l(Z, this, cc).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), s(this, "error", r?.message);
}
function cc(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ne(this)).select(e)}`) ?? t;
}
nc = n, v(n, "observedAttributes", [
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
]), v(n, "gatewayOf", () => ""), n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", n);
export { cs as LikeCounter };
