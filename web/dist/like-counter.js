// client/src/attempt.ts
function g(e) {
	try {
		return e();
	} catch {}
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function H(e) {
	"@babel/helpers - typeof";
	return H = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, H(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function q(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (H(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (H(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return H(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/like-error.ts
var du = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), q(this, "kind", void 0), q(this, "retryAfter", void 0), q(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, i = (e) => e?.kind === "ticket", 
// client/src/log.ts
a = /* @__PURE__ */ new Set();
function o(e, t, ...n) {
	a.has(String(t)) || (a.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var s = globalThis.HTMLElement ?? Object;
function c(e, t, ...n) {
	let r = g(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => te(e)) : te(e);
}
var ee = 30;
function te(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > ee) && o("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function l(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ne = (e) => e !== null && e !== "false", re = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function ie(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ie(e.getRootNode().host));
	return g(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
var ae = /* @__PURE__ */ new WeakMap(), oe;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function se(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function u(e, t, n) {
	se(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function d(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function f(e, t) {
	return e.get(d(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function p(e, t, n) {
	return e.set(d(e, t), n), n;
}
// client/src/backoff.ts
var ce = 5e3, le = 6e4;
function ue({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var de = /* @__PURE__ */ new WeakMap(), et = /* @__PURE__ */ new WeakMap(), tt = class {
	constructor() {
		u(this, de, 0), u(this, et, 0);
	}
	get waits() {
		return Date.now() < f(et, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? ue(e.cause) : 0;
		p(et, this, Date.now() + Math.max(r, Math.min(ce * (2 ** (p(de, this, (t = f(de, this), n = t++, t)), n) - 1), le)));
	}
	worked() {
		p(de, this, p(et, this, 0));
	}
}, 
// client/src/ids.ts
nt = 128, rt = (e) => typeof e == "object" && e ? [...e] : [e], it = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function at(e, t) {
	return rt(e).flatMap((e) => {
		let n = ot(e);
		return n === void 0 ? [String(e)] : (t(it(e, n), String(e)), []);
	});
}
function ot(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return ot(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > nt ? `the id has ${t} bytes of UTF-8; the limit is ${nt}` : void 0;
}
function st(e) {
	throw e;
}
var ct = 7e3, m = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function lt(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => m(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(m).join(",")}`] : [],
		...r.map((e) => `id=${m(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var h = globalThis.document;
async function ut(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var dt = 4, en = 2, e = globalThis, tn = e[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), nn = /* @__PURE__ */ new Map(), rn = /* @__PURE__ */ new Set(), an, on = (e) => g(() => new URL(e, h?.baseURI).origin) ?? "";
function sn({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? dt : en, a = on(e), o = [...tn.values()].filter((e) => on(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let c = nn.get(a);
	return c === void 0 ? (an ??= g(cn), rn.add(n), !1) : !c.startsWith("http/1");
}
function cn() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = on(t);
			n === "fetch" && nn.set(e, r || nn.get(e) || "");
		}
		let t = [...rn];
		rn.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	se(e, t), t.add(e);
}
var ln = /* @__PURE__ */ new WeakMap(), un = /* @__PURE__ */ new WeakSet(), dn = class extends EventTarget {
	constructor(e) {
		super(), _(this, un), q(this, "readyState", 0), q(this, "onerror", void 0), u(this, ln, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		d(un, this, er).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, f(ln, this).abort();
	}
};
async function er(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: f(ln, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) d(un, this, tr).call(this, e);
	}
}
function tr(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var nr = 20, rr = 5e3, ir = 3e4, ar = 2, or = () => !!g(() => navigator.serviceWorker.controller), sr = (e) => JSON.parse(e.data), v = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakSet(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = class {
	constructor(e, t = 5e3) {
		_(this, dr), q(this, "works", !1), u(this, v, void 0), u(this, cr, void 0), u(this, lr, new tt()), u(this, y, !1), u(this, b, void 0), u(this, x, 1e400), u(this, ur, void 0), u(this, S, void 0), u(this, ei, () => {
			f(y, this) && this.open();
		}), u(this, ti, () => {
			p(ur, this, void 0);
			let e = f(v, this).wanted();
			if (h?.removeEventListener("visibilitychange", f(ti, this)), e && h?.addEventListener("visibilitychange", f(ti, this)), e && !h?.hidden) return f(v, this).begin();
			d(dr, this, ri).call(this), clearTimeout(f(S, this)), p(S, this, void 0), f(v, this).end?.();
		}), p(v, this, e), p(cr, this, t);
	}
	get opened() {
		return f(S, this) !== void 0;
	}
	update() {
		f(ur, this) ?? p(ur, this, setTimeout(f(ti, this), nr));
	}
	open() {
		d(dr, this, ri).call(this), this.opened || this.pollLater();
		let e = f(v, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: f(v, this).lowPriority
		};
		p(y, this, f(lr, this).waits || !sn(t, f(ei, this)));
		let n = !f(y, this) && g(() => ((e) => or() ? new dn(e) : new EventSource(e))(e));
		if (!n) return !1;
		p(b, this, n), tn.set(this, t), p(x, this, Date.now() + ir);
		let r = 1e400, i = () => p(x, this, Date.now() + ar * r);
		n.addEventListener("heartbeat", (e) => {
			r = sr(e).every, i();
		});
		for (let [e, t] of Object.entries(f(v, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, f(lr, this).worked(), i(), t(sr(e));
		});
		return n.onerror = () => {
			or() && n.close(), n.readyState === 2 && f(lr, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, p(x, this, Date.now() + ir);
		}, !0;
	}
	pollLater(e = f(cr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(f(S, this)), p(S, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > f(x, this);
			e && this.works && f(v, this).silent?.(), (e || f(y, this) || f(b, this)?.readyState === 2 || Date.now() > t + rr) && this.open(), f(v, this).poll();
		}, e));
	}
};
function ri() {
	f(b, this)?.close(), p(b, this, void 0), tn.delete(this), p(y, this, !1), p(x, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ii = 100, ai = 5e3, C = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), ci = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), li = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakSet(), ui = class {
	constructor(e) {
		_(this, j), u(this, C, void 0), u(this, w, /* @__PURE__ */ new Map()), u(this, T, void 0), u(this, oi, new tt()), u(this, si, /* @__PURE__ */ new Set()), u(this, ci, /* @__PURE__ */ new Set()), u(this, E, /* @__PURE__ */ new Set()), u(this, li, /* @__PURE__ */ new Map()), u(this, D, 0), u(this, O, void 0), u(this, k, !1), u(this, A, 0), p(C, this, e), p(T, this, new ni({
			wanted: () => ra.call(d(j, this)),
			begin: () => d(j, this, ea).call(this),
			end: () => this.end(),
			url: () => (p(li, this, new Map([...f(E, this)].map((t) => [t, e.tickets.of(t, "see")]))), f(E, this).size > 0 ? e.url([...f(E, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => d(j, this, oa).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, "see", f(li, this).get(n), "it has expired");
				}
			},
			silent: () => this.fresh(!0),
			poll: () => d(j, this, aa).call(this, (e) => !f(T, this).works || !f(E, this).has(e))
		})), e.tickets.listen((e) => d(j, this, di).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(at(e, (e, t) => a.push(setTimeout(() => da(i, e, t)))));
		for (let e of o) {
			let n = f(w, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			f(w, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), f(C, this).tickets.hides(e) && a.push(setTimeout(() => d(j, this, di).call(this, e)));
		}
		let s = [...o].map((e) => f(C, this).tickets.keep(e));
		return f(T, this).update(), () => {
			for (let e of s) e();
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = f(w, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && f(w, this).delete(e);
			}
			f(T, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return f(ci, this).add(t), d(j, this, na).call(this, ii), () => void f(ci, this).delete(t);
	}
	end() {
		clearTimeout(f(O, this)), p(O, this, void 0), p(D, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => f(C, this).tickets.hides(e)) || f(oi, this).waits) return !1;
		let n = Date.now() - (t ? 0 : f(C, this).cachedFor), r = f(A, this);
		for (let t of e) f(si, this).add(t);
		try {
			var i;
			let r = await f(C, this).counts(e, (e, t) => d(j, this, sa).call(this, e, t), t);
			return f(oi, this).worked(), p(A, this, (i = f(A, this), ++i)), d(j, this, oa).call(this, r, n), ra.call(d(j, this)) || f(T, this).update(), !r.stale && !e.some((e) => f(C, this).tickets.hides(e));
		} catch (t) {
			f(oi, this).failed(t), !f(T, this).works && r === f(A, this) && this.fresh(!0);
			for (let n of e) d(j, this, sa).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) f(si, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== f(k, this) && (p(k, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of f(w, this).values()) e.likes && d(j, this, ca).call(this, e, e.likes);
	}
};
function di(e) {
	let { tickets: t } = f(C, this), n = f(w, this).get(e);
	if ((t.hides(e) || t.of(e, "see") !== f(li, this).get(e)) && f(E, this).delete(e), !n) return;
	t.hides(e) && (n.cutOff = !0, n.likes && d(j, this, ca).call(this, n, n.likes));
	let r = t.errorOf(e, "see");
	for (let t of [...n.followers]) r ? da(t, r, e) : t.told.delete(e);
	f(T, this).update();
}
function ea() {
	let e = !f(T, this).opened;
	d(j, this, ta).call(this), d(j, this, aa).call(this, () => e);
}
function ta() {
	let { opened: e } = f(T, this), t = new Set([...f(ci, this)].map(({ id: e }) => e)), n = d(j, this, ia).call(this, ua), r = f(C, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => f(E, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !f(E, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < f(D, this)) return d(j, this, na).call(this, Math.min(f(D, this) - Date.now(), ai));
		p(D, this, Date.now() + ai);
	}
	p(E, this, new Set(r)), f(T, this).open();
}
function na(e) {
	f(T, this).opened && (f(O, this) ?? p(O, this, setTimeout(() => {
		p(O, this, void 0), d(j, this, ta).call(this);
	}, e)));
}
function ra() {
	return d(j, this, ia).call(this, (e) => ua(e) || la(e)).length > 0;
}
function ia(e) {
	return [...f(w, this)].flatMap(([t, n]) => !f(C, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function aa(e) {
	let t = d(j, this, ia).call(this, (t, n) => !f(si, this).has(n) && (la(t) || ua(t) && e(n)));
	this.read(t, f(T, this).works && t.some((e) => f(E, this).has(e)));
}
function oa({ videos: e, stale: t = f(k, this), as_of: n }, r) {
	this.fresh(r !== void 0 && f(T, this).works ? f(k, this) : t, n);
	for (let t of e) {
		let e = f(w, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= f(C, this).tickets.hides(t.id), d(j, this, ca).call(this, e, t));
	}
}
function sa(e, t) {
	let n = f(w, this).get(t);
	if (n && !n.likes && !f(C, this).tickets.hides(t)) for (let r of [...n.followers]) da(r, e, t);
}
function ca(e, t) {
	let n = this.shown({
		...t,
		stale: f(k, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var la = ({ likes: e, cutOff: t }) => !e || !!t, ua = ({ followers: e }) => [...e].some(({ live: e }) => e);
function da({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var eo = ({ from: e, to: t }) => e || t ? "now" : "both", to = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function no(e) {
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
var ro = 1e4, io = (e) => String(e).replace(/\/+$/, ""), 
// client/src/tickets.ts
ao = [
	"see",
	"like",
	"hearts"
], oo = {
	see: /^[\dsh]/,
	like: /^[\dl]/,
	hearts: /^h/
}, M = (e, t) => oo[t].test(e), so = (e) => /^[a-z]?\d{1,20}\.[^\s,<]{1,64}$/.test(e), N = (e) => 1e3 * Number(/\d+/.exec(e)) || 1e400, co = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakSet(), lo = class {
	constructor() {
		_(this, P), q(this, "videos", /* @__PURE__ */ new Map()), u(this, co, /* @__PURE__ */ new Set()), q(this, "supplied", /* @__PURE__ */ new Set()), q(this, "renewal", void 0);
	}
	askAgain() {
		for (let { needs: e } of this.videos.values()) for (let t of e.values()) t.state === "denied" && (t.state = "unmet");
		this.renewal?.plan();
		for (let e of this.supplied) e();
	}
	offer(e, t) {
		let n = t?.trim();
		if (!n) return;
		if (!so(n)) return o("warn", `like counter: a ticket is ignored, since it lacks the form EXPIRY.MAC: ${n.slice(0, 20)}…`);
		let r = d(P, this, uo).call(this, e);
		if (r.bad.has(n) || r.good.includes(n)) return;
		r.good = [n, ...r.good].sort((e, t) => N(t) - N(e) || 0), this.renewal?.plan();
		let i = [...r.needs.keys()].filter((t) => this.of(e, t));
		for (let e of i) r.needs.delete(e);
		i.length > 0 && this.tell(e);
		for (let t of this.supplied) t(e);
	}
	of(e, t) {
		return this.videos.get(e)?.good.find((e) => M(e, t));
	}
	refuse(e, t, n, r) {
		let i = d(P, this, uo).call(this, e);
		if (i.bad.add(n), i.good = i.good.filter((e) => e !== n), !this.of(e, t) && !i.needs.has(t)) {
			let a = new du("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${r}`, void 0, 403);
			i.needs.set(t, {
				error: a,
				state: this.renewal ? "asked" : "unmet"
			}), this.renewal?.refused(i, n);
		}
		this.tell(e);
	}
	async spend(e, t, n, r) {
		let a = this.of(e, t);
		try {
			if (!this.lackOf(e, t)) return await n(a);
		} catch (n) {
			if (!i(n)) throw n;
			this.refuse(e, t, a, n.message.replace("like counter: ", ""));
		}
		let o = this.lackOf(e, t);
		throw o && (!r || this.denies(e, t)) ? o : new du("ticket", `video ${JSON.stringify(e)} waits for a new ticket`, 0, 403);
	}
	retry(e, t) {
		this.videos.get(e)?.needs.delete(t);
	}
	lackOf(e, t) {
		return this.videos.get(e)?.needs.get(t)?.error;
	}
	denies(e, t) {
		return this.videos.get(e)?.needs.get(t)?.state === "denied";
	}
	errorOf(e, ...t) {
		return t.map((t) => this.videos.get(e)?.needs.get(t)).find((e) => e && e.state !== "asked")?.error;
	}
	hides(e) {
		return !!this.lackOf(e, "see");
	}
	keep(e, t) {
		let [n, r] = [d(P, this, uo).call(this, e), () => t?.()];
		return n.users.add(r), this.renewal?.plan(), () => {
			n.users.delete(r) && (n.users.size + n.good.length + n.bad.size === 0 && this.videos.delete(e), this.renewal?.plan());
		};
	}
	listen(e) {
		return f(co, this).add(e), () => void f(co, this).delete(e);
	}
	tell(e) {
		for (let t of [...f(co, this), ...d(P, this, uo).call(this, e).users]) t(e);
	}
};
function uo(e) {
	let t = this.videos.get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set(),
		needs: /* @__PURE__ */ new Map(),
		users: /* @__PURE__ */ new Set()
	};
	return this.videos.set(e, t), t;
}
// client/src/gateway.ts
var es = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
});
async function ts(e) {
	let { detail: t, refused: n } = await e.json().catch(() => ({}));
	return Object.assign(Error(`like counter: ${t ?? `the gateway answered ${e.status}`}`, { cause: e }), {
		detail: t,
		refused: n
	});
}
var ns = (e) => e.toISOString?.() ?? String(e), rs = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakSet(), os = class {
	constructor(e = "", t = 200, n) {
		_(this, I), q(this, "tickets", new lo()), u(this, rs, void 0), u(this, is, void 0), u(this, as, void 0), u(this, F, (e) => this.tickets.of(e, "see")), p(rs, this, io(e)), p(is, this, t), p(as, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = st) {
		let n = at(e, t), r = await d(I, this, ss).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.lackOf(e, "see") ?? it(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...es(r)
		};
	}
	async history(e, t = {}) {
		at([e], st);
		let { window: n, from: r, to: i, tz: a } = t;
		return d(I, this, cs).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: f(F, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return at([e], st), d(I, this, cs).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: f(F, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return no(await d(I, this, cs).call(this, "videos/trending", {
			...e,
			window: to(e),
			of: eo(e)
		}));
	}
	async totals(e, t) {
		let n = await d(I, this, ss).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...es(n)
		};
	}
	stream(e, t = "videos/likes") {
		return d(I, this, ls).call(this, `${t}/stream?${lt(e, f(F, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return d(I, this, ls).call(this, "videos/trending/stream", {
			window: to(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: eo(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t, n) {
			let r = e.some((e) => n?.(e)), i = [], a = 1e400;
			for (let o of e) {
				let e = m(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? m(n(o) ?? "").length + 1 : 0);
				(a + e > ct || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
			}
			return i;
		}(e, f(is, this), f(F, this));
	}
};
async function ss(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, f(F, this).call(this, e)]));
		try {
			r.push(await d(I, this, cs).call(this, `${e}?${lt(i, f(F, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, "see", t.get(e), e === s[0] ? o : "it is missing, wrong or expired");
			r.push(...await d(I, this, ss).call(this, e, i, n));
		}
	}
	return r;
}
async function cs(e, t) {
	let n = f(as, this), r = {
		...g(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ro)
	}, i = await fetch(d(I, this, ls).call(this, e, t), r);
	if (i.ok) return ut(i);
	throw await ts(i);
}
function ls(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, ns(t)]]);
	return `${f(rs, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var us = 1e3, ds = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), ec = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), tc = class {
	constructor(e) {
		_(this, B), u(this, ds, void 0), u(this, L, /* @__PURE__ */ new Set()), u(this, R, new ni({
			wanted: () => f(L, this).size > 0,
			begin: () => d(B, this, nc).call(this),
			end: () => d(B, this, rc).call(this),
			url: () => f(ds, this).url,
			events: {
				feed_state: ({ stale: e }) => d(B, this, oc).call(this, e),
				trending: (e) => d(B, this, ac).call(this, e)
			},
			silent: () => d(B, this, oc).call(this, !0),
			poll: () => void d(B, this, ic).call(this),
			lowPriority: !0
		})), u(this, ec, new tt()), u(this, z, void 0), p(ds, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return f(z, this) && t(f(z, this)), f(L, this).add(t), f(R, this).update(), () => {
			f(L, this).delete(t), f(R, this).update();
		};
	}
};
function nc() {
	f(R, this).opened || f(R, this).pollLater(f(R, this).open() ? us : 0);
}
function rc() {
	f(L, this).size === 0 && p(z, this, void 0);
}
async function ic() {
	if (f(R, this).works && f(z, this) || f(ec, this).waits) return;
	let e = f(z, this);
	try {
		let t = await f(ds, this).request();
		f(ec, this).worked(), f(R, this).opened && (!f(R, this).works || f(z, this) === e) && d(B, this, sc).call(this, t);
	} catch (e) {
		f(ec, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), f(R, this).works || d(B, this, oc).call(this, !0);
	}
}
function ac(e) {
	d(B, this, sc).call(this, no(e));
}
function oc(e) {
	f(z, this) && d(B, this, sc).call(this, {
		...f(z, this),
		stale: e
	});
}
function sc({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(f(z, this))) {
		p(z, this, r);
		for (let e of [...f(L, this)]) e(r);
	}
}
// client/src/windows.ts
var cc = {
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
}, lc = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), uc = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), dc = class extends ui {
	constructor(...e) {
		super(...e), u(this, uc, -1e400), u(this, V, void 0);
	}
	fresh(e, t) {
		!e && t && p(uc, this, Math.max(f(uc, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + f(uc, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (f(V, this) ?? p(V, this, setTimeout(() => {
			p(V, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(f(V, this)), p(V, this, void 0);
	}
}, 
// client/src/index.ts
el = (e) => console.error(e), tl = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), nl = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakMap(), il = /* @__PURE__ */ new WeakMap(), al = /* @__PURE__ */ new WeakMap(), ol = /* @__PURE__ */ new WeakSet(), sl = class extends os {
	constructor(...e) {
		super(...e), _(this, ol), u(this, nl, new dc({
			counts: (e, t) => d(ol, this, cl).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: cc,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), u(this, rl, new ui({
			counts: (e, t, n) => d(ol, this, ll).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...cc,
				totals: tl
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => f(il, this) ? this.stream(e, "totals") : this.stream(e)
		})), u(this, il, !0), u(this, al, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = el) {
		return f(nl, this).follow(e, t, n);
	}
	followTotals(e, t, n = el, { live: r = !0 } = {}) {
		return f(rl, this).follow(e, t, n, r);
	}
	refresh(e) {
		return f(rl, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [f(nl, this), f(rl, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = f(al, this).get(n) ?? new tc(i);
		return f(al, this).set(n, a), a.follow(t);
	}
};
async function cl(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(lc)
	};
}
async function ll(e, t, n) {
	try {
		if (f(il, this)) return tl(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await d(ol, this, cl).call(this, e, t);
	return p(il, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, ul = t[Symbol.for("like-counter 3")] ??= /* @__PURE__ */ new Map();
function dl(e) {
	let t = io(e), n = ul.get(t) ?? new sl(t);
	return ul.set(t, n), n;
}
var eu = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/video-element.ts
tu = /* @__PURE__ */ new WeakMap(), nu = class extends s {
	constructor(...e) {
		super(...e), u(this, tu, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		p(tu, this, e), l(this, "video", e);
	}
	get ticket() {
		return this.getAttribute("ticket");
	}
	set ticket(e) {
		l(this, "ticket", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		l(this, "gateway", e);
	}
	get videoId() {
		let e = this.video || void 0;
		return e === String(f(tu, this)) ? f(tu, this) ?? e : e;
	}
}, 
// client/src/like-counter-element.ts
ru, iu = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", au = ({ cause: e, name: t }) => e instanceof Response ? ((e) => [
	void 0,
	200,
	403,
	404
].includes(e))(e.status) : t !== "Error", U = /* @__PURE__ */ new WeakMap(), ou = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakSet(), n = class extends nu {
	constructor(...e) {
		super(...e), _(this, K), u(this, U, void 0), u(this, ou, {}), u(this, W, {}), u(this, G, void 0);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || c(this, iu, function() {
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
		}("span", "count"), document.createElement("i")), d(K, this, su).call(this);
	}
	disconnectedCallback() {
		f(U, this)?.call(this), p(U, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && p(G, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), f(U, this) && (e === "video" || e === "gateway" || e === "live" ? d(K, this, su).call(this) : e === "ticket" ? d(K, this, cu).call(this) : n !== t && d(K, this, lu).call(this, f(W, this)));
	}
};
function su() {
	f(U, this)?.call(this);
	let e = this.videoId, t = io(this.gateway ?? ru.gatewayOf(this)), n = dl(t), r = f(ou, this);
	p(ou, this, {
		id: e,
		counter: n
	}), d(K, this, cu).call(this), r.id !== void 0 && e !== r.id && p(G, this, void 0), d(K, this, lu).call(this, e === r.id && n === r.counter ? f(W, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => d(K, this, lu).call(this, e), (e) => {
		d(K, this, lu).call(this, {
			...f(W, this),
			stale: (f(W, this).total ?? f(G, this)) !== void 0,
			error: e
		}), function(e, t, n) {
			let { message: r } = t;
			l(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: r,
				cancelable: !0
			})) && (o("error", t), n && o("warn", n));
		}(this, e, au(e) ? eu(t) : void 0);
	}, { live: !re(this, "live") }), a = e === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return oe ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) ae.get(t)?.(n);
		}, { rootMargin: "25%" }), ae.set(e, r), oe.observe(e), () => {
			oe.unobserve(e), ae.delete(e), r(!1);
		};
	}(this, () => n.prefer(e));
	p(U, this, () => {
		i(), a?.();
	});
}
function cu() {
	queueMicrotask(() => {
		let { id: e, counter: t } = f(ou, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function lu(e) {
	(function(e, t, n) {
		if (l(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
		let r = { video: e.getAttribute("video") };
		queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
			bubbles: !0,
			composed: !0,
			detail: r
		})));
	})(this, e.error, f(W, this).error);
	let { total: t = f(G, this), stale: n, error: r } = p(W, this, e), [a, o] = this.shadowRoot.querySelectorAll("span, i");
	a.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ie(e), ne(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), o.textContent = t === void 0 ? "" : ` ${d(K, this, uu).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), l(this, "error", r?.message);
}
function uu(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ie(this)).select(e)}`) ?? t;
}
ru = n, q(n, "observedAttributes", [
	"video",
	"ticket",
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
]), q(n, "gatewayOf", () => "");
// client/src/renewal.ts
function r(e, t) {
	let { tickets: n } = typeof e == "object" && "tickets" in e ? e : dl(String(e));
	n.renewal = new ud(n, t), n.askAgain();
}
var ed = 50, td = 3e5, nd = 1e4, rd = {
	first: 1e3,
	last: 6e4
}, J = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakSet(), ud = class {
	constructor(e, t) {
		_(this, Z), u(this, J, void 0), u(this, id, void 0), u(this, ad, /* @__PURE__ */ new WeakMap()), u(this, od, .2 + .8 * Math.random()), u(this, Y, 0), u(this, X, 0), u(this, sd, !1), u(this, cd, !1), u(this, ld, void 0), p(J, this, e), p(id, this, t), h && (h.addEventListener("visibilitychange", () => this.plan()), addEventListener("online", () => {
			p(X, this, 0);
			for (let t of e.videos.values()) d(Z, this, Q).call(this, t).notBefore = 0;
			this.plan();
		}));
	}
	refused(e, t) {
		let n = d(Z, this, Q).call(this, e);
		Date.now() - n.answered < nd && !function(e, t) {
			let n = Date.now();
			return !!e && n - t >= rd.first && t < N(e) && N(e) < n + rd.first;
		}(t, n.answered) ? d(Z, this, af).call(this, n) : n.failures = 0, t && N(t) < 1e400 && p(Y, this, Math.max(f(Y, this), N(t))), this.plan();
	}
	plan() {
		f(cd, this) || (p(cd, this, !0), d(Z, this, dd).call(this, ed));
	}
	async fetch(e) {
		let t = await ((e) => new Promise((t, n) => {
			let r = setTimeout(n, ro, "the function did not answer in time");
			(async () => e())().then(t, n).finally(() => clearTimeout(r));
		}))(() => f(id, this).call(this, [...e])).then(cf).catch((e) => {
			o("warn", `like counter: no new tickets: ${String(e)}`);
		});
		return t ? e.map((e) => [t.get(e) || []].flat().map((e) => String(e).trim())) : void 0;
	}
};
function dd(e) {
	clearTimeout(f(ld, this)), e < 1e400 && p(ld, this, setTimeout(() => d(Z, this, ef).call(this), Math.min(e, rd.last)));
}
function ef() {
	if (p(cd, this, !1), f(sd, this) || f(J, this).renewal !== this) return;
	let e = Date.now(), t = [...f(J, this).videos].filter(([, e]) => e.users.size > 0 && !of(e)), n = t.reduce((e, [, t]) => Math.min(e, d(Z, this, tf).call(this, t)), 1e400);
	if (n > e) return d(Z, this, dd).call(this, n - e);
	let r = Math.max(e, f(Y, this)) + td;
	p(Y, this, 0), d(Z, this, nf).call(this, t.filter(([, e]) => $(e).length > 0 || d(Z, this, Q).call(this, e).expiry <= r));
}
function tf(e) {
	let [t, { notBefore: n, ahead: r }] = [$(e), d(Z, this, Q).call(this, e)];
	return h?.hidden && t.every((e) => e === "see") ? 1e400 : Math.max(f(X, this), n, t.length > 0 ? 0 : r);
}
function Q(e) {
	let t = f(ad, this).get(e) ?? {
		expiry: 0,
		ahead: 1e400,
		notBefore: 0,
		answered: -1e400,
		failures: 0
	};
	f(ad, this).set(e, t);
	let n = ao.flatMap((t) => e.good.find((e) => M(e, t)) ?? []), r = n.length > 0 ? Math.min(...n.map(N)) : 0;
	if (r === t.expiry) return t;
	let i = r - Date.now();
	return Object.assign(t, {
		expiry: r,
		ahead: i > nd ? r - f(od, this) * Math.min(i / 4, td) : 1e400
	});
}
async function nf(e) {
	p(sd, this, !0);
	let t = await this.fetch(e.map(([e]) => e));
	p(X, this, 0);
	for (let [n, [r, i]] of e.entries()) {
		let e = d(Z, this, Q).call(this, i), a = t?.[n];
		d(Z, this, rf).call(this, r, i, a) ? Object.assign(e, {
			ahead: 1e400,
			notBefore: 0,
			answered: a.length > 0 ? Date.now() : -1e400
		}) : d(Z, this, af).call(this, e), t || p(X, this, Math.max(f(X, this), e.notBefore));
	}
	p(sd, this, !1), this.plan();
}
function rf(e, t, n) {
	for (let r of n ?? []) {
		if (f(J, this).offer(e, r), t.good.includes(r)) for (let e of t.good) sf(r, e) && t.bad.add(e);
		t.good = t.good.filter((e) => !t.bad.has(e));
	}
	let r = !!n?.every(so);
	for (let e of $(t)) t.needs.get(e).state = r && !n.some((t) => M(t, e)) ? "denied" : "unmet";
	return t.needs.size > 0 && f(J, this).tell(e), r && $(t).length === 0;
}
function af(e) {
	e.notBefore = Date.now() + Math.min(rd.first * 2 ** e.failures++, rd.last) * (1 + f(od, this) / 2);
}
var $ = ({ needs: e }) => [...e].flatMap(([e, { state: t }]) => t === "denied" ? [] : [e]), of = (e) => e.needs.size > 0 && e.good.length + $(e).length === 0, sf = (e, t) => N(t) < N(e) && ao.every((n) => M(e, n) || !M(t, n));
function cf(e) {
	if (Object.prototype.toString.call(e) !== "[object Object]") throw Error("the function must return an object with tickets by id");
	return new Map(Object.entries(e));
}
n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", n);
export { sl as LikeCounter, r as renewTickets };
