// client/src/attempt.ts
function i(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var an = /* @__PURE__ */ new Set();
function po(e, t, ...n) {
	an.has(String(t)) || (an.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var os = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function a(e, t, ...n) {
	let r = i(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let a = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	a.append(...n), r && (a.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => s(e)) : s(e);
}
var o = 30;
function s(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > o) && po("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function c(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function l() {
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
}
function ee(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function te(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function u(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ne = (e) => e !== null && e !== "false", re = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), ie = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ae(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ae(e.getRootNode().host));
	return i(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function oe(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ae(e), ne(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var se = /* @__PURE__ */ new WeakMap(), ce;
function le(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return ce ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) se.get(t)?.(n);
	}, { rootMargin: "25%" }), se.set(e, r), ce.observe(e), () => {
		ce.unobserve(e), se.delete(e), r(!1);
	};
}
function ue(e, t) {
	let { message: n } = t;
	u(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && po("error", t);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function de(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function d(e, t, n) {
	de(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function f(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function p(e, t) {
	return e.get(f(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function m(e, t, n) {
	return e.set(f(e, t), n), n;
}
// client/src/backoff.ts
var fe = 5e3, pe = 6e4;
function me({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var he = /* @__PURE__ */ new WeakMap(), ge = /* @__PURE__ */ new WeakMap(), _e = class {
	constructor() {
		d(this, he, 0), d(this, ge, 0);
	}
	get waits() {
		return Date.now() < p(ge, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? me(e.cause) : 0;
		m(ge, this, Date.now() + Math.max(r, Math.min(fe * (2 ** (m(he, this, (t = p(he, this), n = t++, t)), n) - 1), pe)));
	}
	worked() {
		m(he, this, m(ge, this, 0));
	}
}, 
// client/src/ids.ts
et = 128, tt = (e) => typeof e == "object" && e ? [...e] : [e], nt = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function rt(e, t) {
	return tt(e).flatMap((e) => {
		let n = it(e);
		return n === void 0 ? [String(e)] : (t(nt(e, n), String(e)), []);
	});
}
function it(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return it(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > et ? `the id has ${t} bytes of UTF-8; the limit is ${et}` : void 0;
}
function h(e) {
	throw e;
}
var at = 7e3;
function ot(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = st(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > at || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var st = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function ct(e) {
	let t = e.filter((e) => !e.includes(",")).map(st), n = e.filter((e) => e.includes(",")).map((e) => `id=${st(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var g = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	de(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function lt(e) {
	"@babel/helpers - typeof";
	return lt = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, lt(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function v(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (lt(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (lt(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return lt(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var ut = /* @__PURE__ */ new WeakMap(), dt = /* @__PURE__ */ new WeakSet(), ft = class extends EventTarget {
	constructor(e) {
		super(), _(this, dt), v(this, "readyState", 0), v(this, "onerror", void 0), d(this, ut, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		f(dt, this, pt).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, p(ut, this).abort();
	}
};
async function pt(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: p(ut, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) f(dt, this, mt).call(this, e);
	}
}
function mt(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var ht = 20, gt = 5e3, _t = 3e4, en = 2, tn = 4, nn = () => !!i(() => navigator.serviceWorker.controller), rn = (e) => JSON.parse(e.data), t = globalThis, on = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Set();
function sn({ lowPriority: e }) {
	let t = globalThis.window?.top;
	return t ? t === window ? on.size < (e ? 3 : tn) : t.length > 0 && t[0] === window && on.size === 0 : !0;
}
var y = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakMap(), ln = /* @__PURE__ */ new WeakMap(), un = /* @__PURE__ */ new WeakMap(), dn = /* @__PURE__ */ new WeakMap(), fn = /* @__PURE__ */ new WeakMap(), pn = /* @__PURE__ */ new WeakMap(), mn = /* @__PURE__ */ new WeakMap(), hn = /* @__PURE__ */ new WeakSet(), gn = /* @__PURE__ */ new WeakMap(), _n = class {
	constructor(e, t = 5e3) {
		_(this, hn), v(this, "works", !1), d(this, y, void 0), d(this, cn, void 0), d(this, ln, new _e()), d(this, un, !1), d(this, dn, void 0), d(this, fn, 1e400), d(this, pn, void 0), d(this, mn, void 0), d(this, gn, () => {
			m(pn, this, void 0);
			let e = p(y, this).wanted();
			if (g?.removeEventListener("visibilitychange", p(gn, this)), e && g?.addEventListener("visibilitychange", p(gn, this)), e && !g?.hidden) return p(y, this).begin();
			f(hn, this, er).call(this), clearTimeout(p(mn, this)), m(mn, this, void 0), p(y, this).end?.();
		}), m(y, this, e), m(cn, this, t);
	}
	get opened() {
		return p(mn, this) !== void 0;
	}
	update() {
		p(pn, this) ?? m(pn, this, setTimeout(p(gn, this), ht));
	}
	open() {
		f(hn, this, er).call(this), this.opened || this.pollLater(), m(un, this, p(ln, this).waits || !sn(p(y, this)));
		let e = p(y, this).url(), t = e && !p(un, this) && i(() => ((e) => nn() ? new ft(e) : new EventSource(e))(e));
		if (!t) return !1;
		m(dn, this, t), on.add(this), m(fn, this, Date.now() + _t);
		let n = 1e400, r = () => m(fn, this, Date.now() + en * n);
		t.addEventListener("heartbeat", (e) => {
			n = rn(e).every, r();
		});
		for (let [e, n] of Object.entries(p(y, this).events)) t.addEventListener(e, (e) => {
			this.works = !0, p(ln, this).worked(), r(), n(rn(e));
		});
		return t.onerror = () => {
			nn() && t.close(), t.readyState === 2 && p(ln, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, m(fn, this, Date.now() + _t);
		}, !0;
	}
	pollLater(e = p(cn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(p(mn, this)), m(mn, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > p(fn, this);
			e && this.works && p(y, this).silent?.(), (e || p(un, this) || p(dn, this)?.readyState === 2 || Date.now() > t + gt) && this.open(), p(y, this).poll();
		}, e));
	}
};
function er() {
	p(dn, this)?.close(), m(dn, this, void 0), on.delete(this), m(fn, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var tr = 100, nr = 5e3, rr = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakSet(), fr = class {
	constructor(e) {
		_(this, S), d(this, rr, void 0), d(this, b, /* @__PURE__ */ new Map()), d(this, x, void 0), d(this, ir, new _e()), d(this, ar, /* @__PURE__ */ new Set()), d(this, or, /* @__PURE__ */ new Set()), d(this, sr, /* @__PURE__ */ new Set()), d(this, cr, 0), d(this, lr, void 0), d(this, ur, !1), d(this, dr, 0), m(rr, this, e), m(x, this, new _n({
			wanted: () => gr.call(f(S, this)),
			begin: () => f(S, this, pr).call(this),
			end: () => this.end(),
			url: () => p(sr, this).size > 0 ? e.url([...p(sr, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => f(S, this, ti).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => f(S, this, ei).call(this, (e) => !p(x, this).works || !p(sr, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(rt(e, (e, t) => a.push(setTimeout(() => ai(i, e, t)))));
		for (let e of o) {
			let n = p(b, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			p(b, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return p(x, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = p(b, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && p(b, this).delete(e);
			}
			p(x, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return p(or, this).add(t), f(S, this, hr).call(this, tr), () => void p(or, this).delete(t);
	}
	end() {
		clearTimeout(p(lr, this)), m(lr, this, void 0), m(cr, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || p(ir, this).waits) return !1;
		let n = Date.now() - (t ? 0 : p(rr, this).cachedFor), r = p(dr, this);
		for (let t of e) p(ar, this).add(t);
		try {
			var i;
			let r = await p(rr, this).counts(e, (e, t) => f(S, this, ni).call(this, e, t), t);
			return p(ir, this).worked(), m(dr, this, (i = p(dr, this), ++i)), f(S, this, ti).call(this, r, n), gr.call(f(S, this)) || p(x, this).update(), !r.stale;
		} catch (t) {
			p(ir, this).failed(t), !p(x, this).works && r === p(dr, this) && this.fresh(!0);
			for (let n of e) f(S, this, ni).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) p(ar, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== p(ur, this) && (m(ur, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of p(b, this).values()) e.likes && f(S, this, ri).call(this, e, e.likes);
	}
};
function pr() {
	let e = !p(x, this).opened;
	f(S, this, mr).call(this), f(S, this, ei).call(this, () => e);
}
function mr() {
	let { opened: e } = p(x, this), t = new Set([...p(or, this)].map(({ id: e }) => e)), n = f(S, this, _r).call(this, ii), r = p(rr, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => p(sr, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !p(sr, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < p(cr, this)) return f(S, this, hr).call(this, Math.min(p(cr, this) - Date.now(), nr));
		m(cr, this, Date.now() + nr);
	}
	m(sr, this, new Set(r)), p(x, this).open();
}
function hr(e) {
	p(x, this).opened && (p(lr, this) ?? m(lr, this, setTimeout(() => {
		m(lr, this, void 0), f(S, this, mr).call(this);
	}, e)));
}
function gr() {
	return [...p(b, this).values()].some((e) => ii(e) || !e.likes);
}
function _r(e) {
	return [...p(b, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function ei(e) {
	let t = f(S, this, _r).call(this, (t, n) => !p(ar, this).has(n) && (!t.likes || ii(t) && e(n)));
	this.read(t, p(x, this).works && t.some((e) => p(sr, this).has(e)));
}
function ti({ videos: e, stale: t = p(ur, this), as_of: n }, r) {
	this.fresh(r !== void 0 && p(x, this).works ? p(ur, this) : t, n);
	for (let t of e) {
		let e = p(b, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), f(S, this, ri).call(this, e, t));
	}
}
function ni(e, t) {
	let n = p(b, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ai(r, e, t);
}
function ri(e, t) {
	let n = this.shown({
		...t,
		stale: p(ur, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ii = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ai({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var oi = ({ from: e, to: t }) => e || t ? "now" : "both", si = ({ from: e, to: t, prefix: n }, r) => (!(e || t) || "from" in r) && (!n || "prefix" in r);
function ci(e, t) {
	if (!si(e, t)) throw RangeError("like counter: upgrade the gateway to rank by dates or prefix");
	if (!("videos" in t)) return t;
	let { as_of: n, stale: r, ...i } = t;
	return {
		now: i,
		last: {
			start: i.start,
			end: i.start,
			videos: []
		},
		as_of: n,
		stale: r
	};
}
// client/src/like-error.ts
var C = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), v(this, "kind", void 0), v(this, "retryAfter", void 0), v(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, 
// client/src/requests.ts
li = 1e4, ui = 35e3;
async function di(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? li : ui)
		});
	} catch {
		let t = `COUNTER_${r ? "GATEWAY" : "API"}_ORIGINS`, n = globalThis.location?.protocol === "file:" ? "a file: serve this page over HTTP" : `this page's origin (${t})`;
		throw new C("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new C("failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : me(i), o);
}
var fi = (e) => String(e).replace(/\/+$/, ""), pi = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
mi = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), hi = (e) => e.toISOString?.() ?? String(e), gi = /* @__PURE__ */ new WeakMap(), _i = /* @__PURE__ */ new WeakMap(), ea = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), ta = class {
	constructor(e = "", t = 200, n) {
		_(this, w), d(this, gi, void 0), d(this, _i, void 0), d(this, ea, void 0), m(gi, this, fi(e)), m(_i, this, t), m(ea, this, n);
	}
	async counts(e, t = h) {
		let n = rt(e, t), r = [];
		for (let e of this.groups(n)) r.push(await f(w, this, na).call(this, `videos/likes?${ct(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(nt(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...mi(r)
		};
	}
	async history(e, t = {}) {
		rt([e], h);
		let { window: n, from: r, to: i, tz: a } = t;
		return f(w, this, na).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return rt([e], h), f(w, this, na).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r
		});
	}
	async trending(e = {}) {
		return ci(e, await f(w, this, na).call(this, "videos/trending", {
			...e,
			of: oi(e)
		}, p(ea, this)));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await f(w, this, na).call(this, `totals?${ct(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...mi(n)
		};
	}
	stream(e, t = "videos/likes") {
		return f(w, this, ra).call(this, `${t}/stream?${ct(e)}&heartbeat=1`);
	}
	trendingStream(e) {
		let { window: t, limit: n, tz: r, from: i, to: a, prefix: o } = e;
		return f(w, this, ra).call(this, "videos/trending/stream", {
			window: t,
			limit: n,
			tz: r,
			from: i,
			to: a,
			prefix: o,
			of: oi(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ot(e, p(_i, this));
	}
};
async function na(e, t, n) {
	let r = {
		...i(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(li)
	}, a = await fetch(f(w, this, ra).call(this, e, t), r);
	if (a.ok) return a.json();
	let o = await a.json().catch(() => ({}));
	throw Error(`like counter: ${o.detail ?? `the gateway answered ${a.status}`}`, { cause: a });
}
function ra(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, hi(t)]]);
	return `${p(gi, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ia = 1e3, aa = /* @__PURE__ */ new WeakMap(), oa = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), sa = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), ca = class {
	constructor(e) {
		_(this, D), d(this, aa, void 0), d(this, oa, /* @__PURE__ */ new Set()), d(this, T, new _n({
			wanted: () => p(oa, this).size > 0,
			begin: () => f(D, this, la).call(this),
			end: () => f(D, this, ua).call(this),
			url: () => p(aa, this).url,
			events: {
				feed_state: ({ stale: e }) => f(D, this, pa).call(this, e),
				trending: (e) => f(D, this, fa).call(this, e)
			},
			silent: () => f(D, this, pa).call(this, !0),
			poll: () => void f(D, this, da).call(this),
			lowPriority: !0
		})), d(this, sa, new _e()), d(this, E, void 0), m(aa, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return p(E, this) && t(p(E, this)), p(oa, this).add(t), p(T, this).update(), () => {
			p(oa, this).delete(t), p(T, this).update();
		};
	}
};
function la() {
	p(T, this).opened || p(T, this).pollLater(p(T, this).open() ? ia : 0);
}
function ua() {
	p(oa, this).size === 0 && m(E, this, void 0);
}
async function da() {
	if (p(T, this).works && p(E, this) || p(sa, this).waits) return;
	let e = p(E, this);
	try {
		let t = await p(aa, this).request();
		p(sa, this).worked(), p(T, this).opened && (!p(T, this).works || p(E, this) === e) && f(D, this, ma).call(this, t);
	} catch (e) {
		p(sa, this).failed(e);
		let { cause: t, message: n } = e;
		(e instanceof RangeError || t?.status === 400) && po("error", n), p(T, this).works || f(D, this, pa).call(this, !0);
	}
}
function fa(e) {
	si(p(aa, this).query, e) && f(D, this, ma).call(this, ci(p(aa, this).query, e));
}
function pa(e) {
	p(E, this) && f(D, this, ma).call(this, {
		...p(E, this),
		stale: e
	});
}
function ma({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(p(E, this))) {
		m(E, this, r);
		for (let e of [...p(oa, this)]) e(r);
	}
}
// client/src/windows.ts
var ha = {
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
}, ga = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), _a = /* @__PURE__ */ new WeakMap(), eo = /* @__PURE__ */ new WeakMap(), to = class extends fr {
	constructor(...e) {
		super(...e), d(this, _a, -1e400), d(this, eo, void 0);
	}
	fresh(e, t) {
		!e && t && m(_a, this, Math.max(p(_a, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + p(_a, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (p(eo, this) ?? m(eo, this, setTimeout(() => {
			m(eo, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(p(eo, this)), m(eo, this, void 0);
	}
}, 
// client/src/index.ts
no = (e) => console.error(e), ro = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), io = /* @__PURE__ */ new WeakMap(), ao = /* @__PURE__ */ new WeakMap(), oo = /* @__PURE__ */ new WeakMap(), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakSet(), lo = class extends ta {
	constructor(...e) {
		super(...e), _(this, co), d(this, io, new to({
			counts: (e, t) => f(co, this, uo).call(this, e, t),
			cachedFor: 0,
			events: ha,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), d(this, ao, new fr({
			counts: (e, t, n) => f(co, this, fo).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...ha,
				totals: ro
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => p(oo, this) ? this.stream(e, "totals") : this.stream(e)
		})), d(this, oo, !0), d(this, so, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = no) {
		return p(io, this).follow(e, t, n);
	}
	followTotals(e, t, n = no, { live: r = !0 } = {}) {
		return p(ao, this).follow(e, t, n, r);
	}
	refresh(e) {
		return p(ao, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [p(io, this), p(ao, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = p(so, this).get(n) ?? new ca(i);
		return p(so, this).set(n, a), a.follow(t);
	}
};
async function uo(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ga)
	};
}
async function fo(e, t, n) {
	try {
		if (p(oo, this)) return ro(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await f(co, this, uo).call(this, e, t);
	return m(oo, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, mo = n[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function ho(e) {
	let t = fi(e), n = mo.get(t) ?? new lo(t);
	return mo.set(t, n), n;
}
// client/src/like-counter-element.ts
var go, _o = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", es = /* @__PURE__ */ new WeakMap(), ts = /* @__PURE__ */ new WeakMap(), ns = /* @__PURE__ */ new WeakMap(), rs = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakSet(), r = class extends os {
	constructor(...e) {
		super(...e), _(this, as), d(this, es, void 0), d(this, ts, {}), d(this, ns, {}), d(this, rs, void 0), d(this, is, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(is, this, e), u(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		u(this, "gateway", e);
	}
	connectedCallback() {
		ee(this, ["video", "gateway"]), this.shadowRoot || a(this, _o, l(), c("span", "count"), document.createElement("i")), f(as, this, ss).call(this);
	}
	disconnectedCallback() {
		p(es, this)?.call(this), m(es, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && m(rs, this, ie(n)), p(es, this) && (e === "video" || e === "gateway" || e === "live" ? f(as, this, ss).call(this) : n !== t && f(as, this, cs).call(this, p(ns, this)));
	}
};
function ss() {
	p(es, this)?.call(this);
	let e = te(this, p(is, this)), t = ho(this.gateway ?? go.gatewayOf(this)), n = p(ts, this);
	m(ts, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && m(rs, this, void 0), f(as, this, cs).call(this, e === n.id && t === n.counter ? p(ns, this) : {});
	let r = t.followTotals(e === void 0 ? [] : [e], (e) => f(as, this, cs).call(this, e), (e) => {
		f(as, this, cs).call(this, {
			...p(ns, this),
			stale: (p(ns, this).total ?? p(rs, this)) !== void 0,
			error: e
		}), ue(this, e);
	}, { live: !re(this, "live") }), i = e === void 0 ? void 0 : le(this, () => t.prefer(e));
	m(es, this, () => {
		r(), i?.();
	});
}
function cs(e) {
	let { total: t = p(rs, this), stale: n, error: r } = m(ns, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = oe(this, t), a.textContent = t === void 0 ? "" : ` ${f(as, this, ls).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), u(this, "error", r?.message);
}
function ls(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ae(this)).select(e)}`) ?? t;
}
go = r, v(r, "observedAttributes", [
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
]), v(r, "gatewayOf", () => ""), r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var us = 1e4, ds = 4, fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakMap(), hs = /* @__PURE__ */ new WeakMap(), gs = /* @__PURE__ */ new WeakSet(), _s = class {
	constructor(e) {
		_(this, gs), v(this, "region", c("div", "status")), d(this, fs, c("span", "message")), d(this, ps, void 0), d(this, ms, void 0), d(this, hs, 0), m(ps, this, e), this.region.setAttribute("role", "status"), this.region.append(p(fs, this));
	}
	say(e) {
		if (clearTimeout(p(ms, this)), p(hs, this) && cancelAnimationFrame(p(hs, this)), p(fs, this).textContent = "", !e) return p(fs, this).removeAttribute("popover");
		m(ms, this, setTimeout(() => this.say(""), us)), "showPopover" in p(fs, this) && getComputedStyle(p(fs, this)).position === "fixed" && f(gs, this, ec).call(this), p(fs, this).textContent = e;
	}
};
function ec() {
	let e = p(fs, this);
	if (m(hs, this, requestAnimationFrame(() => f(gs, this, ec).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = p(ps, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - ds);
	e.style.setProperty("--x", `${Math.max(ds, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var tc = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", nc = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, rc = /* @__PURE__ */ new Set(), ic, ac = /* @__PURE__ */ new WeakMap(), oc = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), fc = /* @__PURE__ */ new WeakMap(), pc = /* @__PURE__ */ new WeakMap(), mc = /* @__PURE__ */ new WeakMap(), hc = /* @__PURE__ */ new WeakMap(), gc = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), _c = class extends os {
	constructor(...e) {
		super(...e), _(this, k), d(this, ac, void 0), d(this, oc, void 0), d(this, sc, void 0), d(this, cc, {}), d(this, lc, {}), d(this, uc, !1), d(this, dc, {}), d(this, O, {}), d(this, fc, !1), d(this, pc, !1), d(this, mc, void 0), d(this, hc, void 0), d(this, gc, void 0);
	}
	static get viewer() {
		return ic;
	}
	static set viewer(e) {
		ic = e;
		for (let e of rc) f(k, e, rl).call(e);
	}
	get viewer() {
		return p(ac, this) ?? ic;
	}
	set viewer(e) {
		e !== p(ac, this) && (m(ac, this, e), f(k, this, rl).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(oc, this, e), u(this, "video", e);
	}
	get disabled() {
		return this.hasAttribute("disabled");
	}
	set disabled(e) {
		this.toggleAttribute("disabled", !!e);
	}
	get validity() {
		return document.createElement("button").validity;
	}
	checkValidity() {
		return !0;
	}
	reportValidity() {
		return !0;
	}
	setCustomValidity(e) {}
	connectedCallback() {
		ee(this, [
			"video",
			"viewer",
			"disabled"
		]), p(sc, this) ?? m(sc, this, f(k, this, tl).call(this)), rc.add(this), f(k, this, il).call(this);
	}
	disconnectedCallback() {
		rc.delete(this), f(k, this, rl).call(this);
	}
	formDisabledCallback() {
		p(sc, this) && (p(sc, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		p(fc, this) || (e === "disabled" && !ne(n) && (this.disabled = !1), e === "pressed" && (p(lc, this).liked = m(uc, this, ne(n))), e === "total" && (p(lc, this).total = ie(n)), f(k, this, rl).call(this));
	}
	focus(e) {
		p(sc, this)?.button.focus(e);
	}
};
function el() {
	return te(this, p(oc, this));
}
function tl() {
	let e = c("button", "button"), t = {
		button: e,
		heart: l(),
		label: c("span", "label"),
		count: c("span", "count"),
		message: new _s(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => f(k, this, sl).call(this, e), a(this, tc, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || f(k, this, sl).call(this, t);
	}), t;
}
function nl() {
	let { button: e, label: t } = p(sc, this);
	t.textContent = this.getAttribute("label") || "Like", u(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function rl() {
	p(pc, this) || (m(pc, this, !0), queueMicrotask(() => {
		m(pc, this, !1), f(k, this, il).call(this);
	}));
}
function il() {
	let e = p(hc, this);
	if (p(gc, this)?.call(this), m(hc, this, m(gc, this, void 0)), !rc.has(this)) return e && m(dc, this, {
		liked: p(O, this).liked,
		total: p(O, this).total
	}), e?.();
	let [t, n, r, i] = [
		el.call(f(k, this)),
		this.viewer,
		p(cc, this),
		al.call(f(k, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? p(lc, this) : {
		...p(dc, this),
		...p(lc, this)
	};
	p(lc, this).total !== void 0 && (o.liked ??= p(uc, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && p(O, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || f(k, this, ll).call(this, ""), m(cc, this, {
		id: t,
		viewer: n
	}), m(dc, this, o), m(lc, this, {}), f(k, this, nl).call(this), this.formDisabledCallback(), f(k, this, ol).call(this, s ? p(O, this) : o), t !== void 0 && n && (m(hc, this, n.follow(t, (e) => f(k, this, ol).call(this, e), {
		count: i,
		live: !re(this, "live"),
		initial: o
	})), i && m(gc, this, le(this, () => n.counter.prefer(t)))), e?.();
}
function al() {
	return !re(this, "count");
}
function ol(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = p(sc, this), te = p(O, this);
	m(O, this, e), u(c, "aria-pressed", !!t), u(l, "fill", t ? "currentColor" : "none"), ee.textContent = al.call(f(k, this)) ? oe(this, n) : "", m(fc, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) u(this, e, n ? "" : null);
	u(this, "error", s?.message), this.hasAttribute("tabindex") || (this.tabIndex = 0), m(fc, this, !1);
	let ne = !t != !te.liked;
	(ne || !a != !te.delayed) && f(k, this, ll).call(this, a ? f(k, this, cl).call(this, "delayed") : ""), ne && te.pending && !i && s && "kind" in s && f(k, this, ll).call(this, f(k, this, cl).call(this, s.kind)), s && s.message !== te.error?.message && ue(this, s);
}
function sl(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), p(pc, this) && f(k, this, il).call(this);
	let { id: t, viewer: n } = p(cc, this);
	if (f(k, this, ll).call(this, p(O, this).delayed ? f(k, this, cl).call(this, "delayed") : ""), t === void 0 || !n) return f(k, this, ol).call(this, {
		...p(O, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(p(mc, this)?.id !== t || p(mc, this).ended) && m(mc, this, {
		id: t,
		before: p(O, this).liked
	});
	let r = p(mc, this);
	m(dc, this, {}), n.toggle(t).then((e) => {
		let n = !r.ended && e !== r.before;
		r.ended = !0, n && this.dispatchEvent(new CustomEvent("likechange", {
			bubbles: !0,
			composed: !0,
			detail: {
				video: String(t),
				liked: e
			}
		}));
	}, (e) => {
		let { kind: n = "failed", remedy: i } = e;
		r.ended = !0, t === el.call(f(k, this)) && (n !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && po("warn", i), n === "failed" && p(O, this).signedOut && ue(this, e), f(k, this, ll).call(this, f(k, this, cl).call(this, n)));
	});
}
function cl(e) {
	return this.getAttribute(`${e}-text`) ?? nc[e];
}
function ll(e) {
	p(sc, this).message.say(e);
}
v(_c, "observedAttributes", [
	"video",
	"count",
	"live",
	"label",
	"subject",
	"total",
	"compact",
	"lang",
	"pressed",
	"pending",
	"delayed",
	"stale",
	"signed-out",
	"error",
	"disabled",
	"tabindex"
]), v(_c, "formAssociated", !0);
var ul = 6e4, dl = 5e3, fl = {
	first: 500,
	last: 3e4
}, pl = 6e4, ml = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), hl = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), gl = /* @__PURE__ */ new WeakMap(), _l = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakMap(), tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), ru = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), iu = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), au = class e {
	constructor(e) {
		_(this, B), d(this, ml, void 0), d(this, A, void 0), d(this, j, void 0), d(this, M, 0), d(this, N, "idle"), d(this, hl, void 0), d(this, P, void 0), d(this, gl, void 0), d(this, _l, void 0), d(this, F, []), d(this, eu, 0), d(this, tu, 0), d(this, nu, !1), d(this, I, 0), d(this, L, 0), d(this, ru, 0), d(this, R, []), d(this, z, void 0), d(this, iu, void 0), m(ml, this, e);
	}
	get liked() {
		return p(N, this) === "await" ? p(hl, this).liked : p(N, this) === "write" ? p(j, this).liked : p(A, this);
	}
	get pending() {
		return p(N, this) !== "idle";
	}
	get unsent() {
		return p(N, this) === "write" && p(j, this).until ? p(j, this) : void 0;
	}
	get trace() {
		return {
			at: p(M, this),
			liked: this.liked,
			receipts: p(F, this),
			unanswered: p(N, this) === "write" || p(N, this) === "await"
		};
	}
	get watch() {
		let e = p(N, this) !== "write" && p(j, this)?.until;
		return {
			at: p(M, this),
			click: e ? p(j, this) : void 0,
			lost: p(R, this)
		};
	}
	get delayed() {
		return p(N, this) === "write" && p(nu, this);
	}
	get clickError() {
		return p(z, this);
	}
	get readError() {
		return p(iu, this);
	}
	get due() {
		return p(P, this) ? 1e400 : p(N, this) === "await" ? Math.max(p(I, this), p(hl, this).until) : p(N, this) === "write" ? p(eu, this) : p(I, this);
	}
	busy(e) {
		return this.pending || p(R, this).some(({ until: t }) => e < t + dl);
	}
	assume(e) {
		p(A, this) ?? m(A, this, e);
	}
	press(e, t, n) {
		f(B, this, su).call(this, {
			liked: e,
			at: Math.max(t, p(M, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		f(B, this, ou).call(this, e.at) && (n && f(B, this, lu).call(this, {
			...e,
			until: t + ul
		}), f(B, this, su).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && p(N, this) !== "write" && f(B, this, ou).call(this, e)) {
			if (m(M, this, e), m(j, this, void 0), m(z, this, void 0), m(F, this, [.../* @__PURE__ */ new Set([...p(F, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				m(N, this, "await"), m(hl, this, {
					liked: t,
					at: e,
					until: n + dl
				}), f(B, this, lu).call(this, {
					liked: t,
					at: e,
					until: n + ul
				});
			} else m(A, this, t), m(N, this, p(F, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) f(B, this, lu).call(this, e);
		p(N, this) === "write" || e < p(M, this) || (e > p(M, this) && m(j, this, void 0), !t || e === p(M, this) && p(z, this) || (m(M, this, e), p(j, this) ?? m(j, this, t)));
	}
	leave(e, t = !1) {
		if (p(N, this) !== "write") return;
		let n = p(j, this);
		if (t && p(P, this)?.click === n) return;
		p(P, this) && f(B, this, lu).call(this, {
			...p(P, this).click,
			until: e + ul
		});
		let r = p(R, this).some(({ liked: e }) => e !== n.liked), i = p(L, this) === 0 && e >= p(tu, this);
		if (p(gl, this)?.liked !== n.liked && (r || i)) return f(B, this, lu).call(this, {
			...n,
			until: e + ul
		}), m(gl, this, n), n;
	}
	restored(t) {
		if (p(N, this) === "write" && !t) return this;
		let n = new e(p(ml, this));
		return m(A, n, this.liked), m(F, n, p(F, this)), this.pending && m(N, n, "verify"), n;
	}
	hurry() {
		m(eu, this, p(tu, this));
	}
	letGo() {
		p(j, this) && m(j, this, {
			liked: p(j, this).liked,
			at: p(j, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		m(_l, this, void 0), m(I, this, 0), t && p(F, this).push(t), n && f(B, this, lu).call(this, n), e && (p(P, this) && p(P, this).click.liked !== e.liked && (p(P, this).crossed = !0), e.at > p(M, this) || e.at === p(M, this) && (e.liked || !p(j, this)?.liked) ? (m(M, this, e.at), m(j, this, e), m(A, this, e.liked), m(z, this, void 0), m(L, this, 0), p(P, this) || m(N, this, "idle")) : p(j, this) && p(j, this).liked !== e.liked && f(B, this, du).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return p(N, this) === "write" ? (m(L, this, (t = p(L, this), ++t)), m(gl, this, p(j, this)), m(P, this, {
			click: p(j, this),
			covers: p(F, this).length,
			crossed: !1
		}), { write: p(j, this) }) : (m(I, this, 1e400), m(_l, this, { after: p(F, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = p(P, this), a = n.liked === p(j, this).liked;
		if (m(P, this, void 0), m(gl, this, void 0), m(I, this, m(ru, this, 0)), m(nu, this, typeof e != "string"), typeof e == "string") return p(F, this).splice(0, r, e), m(A, this, n.liked), a && !i && m(N, this, "verify"), {
			click: a ? p(j, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (p(j, this).until ?? 0), c = a && !s && (o > pl || p(L, this) >= 5);
		return (s || o <= pl) && (m(tu, this, t + o), m(eu, this, t + (c ? o : f(B, this, fu).call(this, p(L, this), o)))), c && (m(nu, this, !1), m(N, this, "idle"), m(j, this, void 0), m(z, this, e)), o < 1e400 && e.status !== 429 ? { lost: f(B, this, lu).call(this, {
			...n,
			until: t + ul
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === p(_l, this) && (m(_l, this, void 0), m(iu, this, t instanceof C ? t : void 0), t instanceof C ? f(B, this, uu).call(this, t.retryAfter, r) : t.stale && !e.after ? (p(A, this) ?? m(A, this, t.liked), f(B, this, uu).call(this, 0, r)) : (m(ru, this, 0), p(F, this).shift(), t.abandoned && p(F, this).length === 0 && t.liked !== p(A, this) && m(z, this, new C("failed", "the click could not be confirmed")), p(F, this).length === 0 ? f(B, this, cu).call(this, t.liked, n, r) : m(I, this, 0)), !0);
	}
};
function ou(e) {
	return e > p(M, this) || e === p(M, this) && p(N, this) === "await";
}
function su(e) {
	m(M, this, e.at), m(j, this, e), m(L, this, 0), this.hurry(), f(B, this, du).call(this);
}
function cu(e, t, n) {
	let r = p(j, this)?.liked === !e;
	m(A, this, e);
	let i = p(R, this).some((n) => n.liked === e && n.at <= p(M, this) && t < n.until + 6e4);
	if (m(R, this, p(R, this).filter(({ until: e }) => t < e)), r && i && (p(L, this) < 5 || n < (p(j, this).until ?? 0))) return m(eu, this, Math.max(p(eu, this), n + f(B, this, fu).call(this, p(L, this), 0))), f(B, this, du).call(this);
	r && !e && this.pending && m(z, this, new C("refused", "the like was not counted; the viewer may be at a limit")), r || m(L, this, 0), p(R, this).some((t) => t.liked !== e) && m(I, this, n + dl), m(N, this, "idle");
}
function lu(e) {
	return p(R, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || m(R, this, [...p(R, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function uu(e, t) {
	var n;
	(m(ru, this, (n = p(ru, this), ++n)) >= 5 || e === void 0) && m(N, this, "idle"), e !== void 0 && m(I, this, t + f(B, this, fu).call(this, p(ru, this), Math.min(e, pl)));
}
function du() {
	m(N, this, "write"), m(_l, this, m(z, this, void 0));
}
function fu(e, t) {
	return Math.max(t, Math.min(fl.first * 2 ** (e - 1), fl.last)) * (1 + p(ml, this).call(this) / 2);
}
// client/src/count.ts
var pu = 1e4, mu = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), hu = /* @__PURE__ */ new WeakMap(), gu = /* @__PURE__ */ new WeakMap(), _u = /* @__PURE__ */ new WeakSet(), ed = class {
	constructor() {
		_(this, _u), d(this, mu, void 0), d(this, V, void 0), d(this, H, void 0), d(this, hu, !1), d(this, gu, void 0);
	}
	get held() {
		return p(H, this) === void 0 ? void 0 : {
			others: p(V, this),
			until: p(H, this)
		};
	}
	get due() {
		return p(H, this) ?? 1e400;
	}
	hold(e) {
		p(V, this) ?? m(V, this, f(_u, this, td).call(this, e) ?? p(gu, this)?.others), m(H, this, 1e400);
	}
	mark(e) {
		p(gu, this) ?? m(gu, this, { others: p(V, this) ?? f(_u, this, td).call(this, e) });
	}
	checked(e) {
		e && p(gu, this) && this.hold(void 0), m(gu, this, void 0);
	}
	resume({ others: e, until: t }) {
		p(V, this) ?? m(V, this, p(gu, this)?.others), m(H, this, Math.max(p(H, this) ?? 0, t)), e !== void 0 && (m(V, this, Math.max(p(V, this) ?? e, e)), m(hu, this, !0));
	}
	release() {
		m(V, this, m(H, this, void 0)), m(hu, this, !1);
	}
	update(e, t, n) {
		m(mu, this, e), p(H, this) !== void 0 && m(H, this, t ? 1e400 : Math.min(p(H, this), n + pu)), p(V, this) !== void 0 && e !== void 0 && (m(V, this, Math.max(p(V, this), e - 1)), p(hu, this) || m(V, this, Math.min(p(V, this), e)));
	}
	agrees(e) {
		return p(V, this) !== void 0 && e !== void 0 && this.shown(e) === p(mu, this);
	}
	shown(e) {
		if (p(mu, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, p(V, this) === void 0 || e === void 0 ? p(mu, this) : p(V, this) + t);
	}
};
function td(e) {
	return p(mu, this) === void 0 || e === void 0 ? void 0 : p(mu, this) - Number(e);
}
// client/src/kept.ts
var nd = /* @__PURE__ */ new WeakMap(), rd = class {
	constructor(e, t) {
		d(this, nd, void 0), m(nd, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return id((t) => JSON.parse(t.getItem(p(nd, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = p(nd, this) + e;
		return !!id((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (id((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(p(nd, this))).map((e) => e.slice(p(nd, this).length));
	}
}, id = (e) => i(() => g && e(localStorage)), ad = 36e5, od = /* @__PURE__ */ new WeakMap(), sd = class {
	constructor(e, t) {
		d(this, od, void 0), m(od, this, new rd(e, "count")), this.prune(t - ad);
	}
	ids() {
		return p(od, this).names();
	}
	get(e) {
		return p(od, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? p(od, this).set(e, n) : a && p(od, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		p(od, this).sift(({ until: t }) => e < t);
	}
}, cd = 1e4, ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakSet(), dd = class {
	constructor(e) {
		_(this, ud), d(this, ld, void 0), m(ld, this, new rd(e, "click"));
	}
	put(e) {
		return f(ud, this, fd).call(this, e) || p(ld, this).set(gd(e), e);
	}
	remove(e) {
		f(ud, this, fd).call(this, e) || p(ld, this).set(gd(e));
	}
	all(e) {
		return p(ld, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + cd));
	}
};
function fd(e) {
	return (p(ld, this).get(gd(e))?.click?.at ?? 0) > e.click.at;
}
var pd = /* @__PURE__ */ new WeakMap(), md = class {
	constructor(e) {
		d(this, pd, void 0), m(pd, this, new rd(e, "watch"));
	}
	get(e, t) {
		let n = p(pd, this).get(gd(e));
		return n && hd(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		p(pd, this).set(gd(e), hd(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		p(pd, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return p(pd, this).sift((t) => hd(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, hd = (e, t) => !!i(() => e.lost.some(({ until: e }) => t < e)), gd = ({ who: e, id: t }) => JSON.stringify([e, t]);
// client/src/token.ts
function _d(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var ef = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function tf(e) {
	let t = _d(e);
	if (!t) throw new C("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !ef.has(e))));
}
var nf = 864e5, 
// client/src/guest.ts
rf = "\0guest", af = 864e5, of = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), sf = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakSet(), lf = class {
	constructor(e) {
		_(this, W), d(this, of, void 0), d(this, U, void 0), d(this, sf, void 0), d(this, cf, !1), m(of, this, e), m(U, this, new rd(e.gateway, "guest"));
	}
	get exists() {
		return !!(pf.call(f(W, this)) ?? f(W, this, G).call(this));
	}
	get possible() {
		return this.exists || p(U, this).set("probe", "0".repeat(64)) && p(U, this).set("probe");
	}
	async request(e, t, n) {
		let r = f(W, this, G).call(this);
		try {
			if (r) return await f(W, this, ff).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(pf.call(f(W, this)) ?? n)) throw e;
		}
		if (!pf.call(f(W, this)) && !p(U, this).set("secret", mf())) throw new C("failed", "the browser's storage is full");
		(n || !p(sf, this)) && m(sf, this, f(W, this, df).call(this, n).finally(() => m(sf, this, void 0)));
		let { token: i, receipt: a } = await p(sf, this);
		return n && a ? { receipt: a } : f(W, this, ff).call(this, "pass", i, e, t);
	}
	fetchToken() {
		p(cf, this) || !pf.call(f(W, this)) || f(W, this, G).call(this) || (m(cf, this, !0), f(W, this, df).call(this).catch(() => void 0));
	}
	async renew() {
		let e = f(W, this, G).call(this);
		e && Date.now() >= e.since + af && await f(W, this, df).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...p(U, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await f(W, this, uf).call(this, t, e).catch((e) => e.status === 401 || h(e));
	}
};
async function uf(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = f(W, this, G).call(this, e) ?? h(new C("failed", "another tab has moved the guest", 0));
		return f(W, this, ff).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(f(W, this, G).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : h(e));
		if (a.length === 0 && s) throw new C("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", pi(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), p(U, this).set(e), e === "pass" && p(U, this).set("secret"));
}
async function df(e, t) {
	let [n, r] = [pf.call(f(W, this)), f(W, this, G).call(this)], i = await p(of, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [f(W, this, G).call(this), tf(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && tf(a.token) === o;
	return (!a || s || p(U, this).set(`former ${tf(a.token)}`, a)) && (p(U, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), p(U, this).set(`former ${o}`)), i;
}
async function ff(e, t, n, r) {
	let i = await p(of, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [f(W, this, G).call(this, e), i];
	return o && a && tf(a.token) === tf(t) && p(U, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function pf() {
	return p(U, this).get("secret");
}
function G(e = "pass") {
	return p(U, this).get(e);
}
var mf = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
hf = 36e5, gf = /* @__PURE__ */ new WeakMap(), _f = /* @__PURE__ */ new WeakMap(), ep = class {
	constructor(e) {
		v(this, "receipt", void 0), d(this, gf, void 0), d(this, _f, /* @__PURE__ */ new Map()), m(gf, this, e);
	}
	forget() {
		this.receipt = void 0, p(_f, this).clear();
	}
	abandoned(e, t) {
		return t - (p(_f, this).get(e) ?? t) >= hf;
	}
	async write(e, t) {
		let { receipt: n } = await p(gf, this).request(e, t ? pi(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new C("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return p(_f, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(ct(e), t);
		if (!Array.isArray(n)) throw new C("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return p(gf, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await p(gf, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return p(_f, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (p(_f, this).get(t) ?? -1e400) < hf) throw new C("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
tp = /* @__PURE__ */ new WeakMap(), np = /* @__PURE__ */ new WeakMap(), rp = /* @__PURE__ */ new WeakMap(), ip = /* @__PURE__ */ new WeakMap(), ap = /* @__PURE__ */ new WeakSet(), op = class {
	constructor(e = "", t) {
		_(this, ap), v(this, "gateway", void 0), d(this, tp, void 0), d(this, np, void 0), d(this, rp, void 0), d(this, ip, void 0), this.gateway = fi(e), m(tp, this, t);
	}
	prepare() {
		p(tp, this) === void 0 && f(ap, this, sp).call(this).catch(() => void 0);
	}
	expire() {
		m(rp, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await f(ap, this, sp).call(this).catch((e) => p(ip, this) ?? h(e))).guests;
		p(np, this) ?? m(np, this, di(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await p(np, this).catch(() => f(ap, this, sp).call(this));
		return !!(p(ip, this) ?? m(ip, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return di(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = p(tp, this) ?? (p(ip, this) ?? await f(ap, this, sp).call(this)).api;
		return di(fi(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (p(tp, this) !== void 0) throw e;
			this.expire();
			let t = f(ap, this, sp).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new C("failed", "the API has moved", 0) : e;
		});
	}
};
function sp() {
	return p(rp, this) ?? m(rp, this, di(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => m(ip, this, e), (e) => (this.expire(), h(e))));
}
// client/src/session.ts
var cp = 1e4, lp = /* @__PURE__ */ new WeakMap(), up = /* @__PURE__ */ new WeakMap(), dp = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), fp = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), pp = /* @__PURE__ */ new WeakMap(), mp = /* @__PURE__ */ new WeakMap(), hp = /* @__PURE__ */ new WeakMap(), gp = /* @__PURE__ */ new WeakMap(), _p = /* @__PURE__ */ new WeakSet(), em = class {
	constructor(e, t, n) {
		_(this, _p), v(this, "gateway", void 0), v(this, "who", void 0), d(this, lp, void 0), d(this, up, void 0), d(this, dp, void 0), d(this, K, void 0), d(this, fp, void 0), d(this, q, void 0), d(this, pp, void 0), d(this, mp, !1), d(this, hp, !0), d(this, gp, 0), m(fp, this, new op(e.gateway, e.api)), this.gateway = p(fp, this).gateway, m(lp, this, e), m(up, this, t), m(dp, this, n), m(K, this, new lf(p(fp, this)));
	}
	async insist() {
		if (m(hp, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		p(fp, this).expire(), m(q, this, void 0), clearTimeout(p(pp, this));
	}
	reset() {
		this.expire(), f(_p, this, rm).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = p(q, this) ?? m(q, this, f(_p, this, nm).call(this, f(_p, this, tm).call(this))), t = await e.catch((e) => new C("failed", `no token: ${String(e)}`, 0));
			if (e === p(q, this) || p(q, this) === void 0 && t instanceof C) {
				if (t instanceof C) throw this.expire(), t;
				return f(_p, this, rm).call(this, p(lp, this).name ?? (t === "\0guest" ? "\0guest" : t ? tf(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = p(gp, this), i = () => {
			if (this.who === null || r !== p(gp, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [p(q, this), this.who === rf];
			if (i(), s && !p(K, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			p(dp, this).call(this) && p(fp, this).prepare();
			let c = `/viewers/${encodeURIComponent(p(lp, this).name ?? "me")}`, l = await (s ? p(K, this).request(e, t, n) : p(fp, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof C)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === p(q, this) && (m(mp, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && p(K, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === rf;
		t && await p(K, this).renew().catch(() => void 0), await p(K, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new C("failed", "the viewer has changed");
		let e = new C("signed-out", "nobody is signed in");
		return p(lp, this).token || (e.remedy = `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${p(K, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage"}`), e;
	}
};
async function tm() {
	let e = p(mp, this);
	m(mp, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, li, "the function did not answer in time");
		(async () => p(lp, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || p(lp, this).name !== void 0 || !p(K, this).possible) return t;
	let { exists: n } = p(K, this);
	return await p(fp, this).guests(p(hp, this) && !n).catch((e) => n || e.status !== 404 && h(e)) ? rf : t;
}
function nm(e) {
	let t = () => {
		if (g?.hidden || !p(dp, this).call(this)) return this.expire();
		let t = f(_p, this, tm).call(this);
		t.then(() => {
			e === p(q, this) && (m(q, this, f(_p, this, nm).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(cp));
	}, n = (n) => {
		g && e === p(q, this) && m(pp, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = _d(e) ?? {};
		if (typeof n != "number") return nf;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(nf, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function rm(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && m(gp, this, (t = p(gp, this), ++t)), this.who = e, p(up, this).call(this, n);
}
// client/src/video.ts
var im = 36e5, am = (e) => ({
	id: e,
	choice: new au(Math.random),
	count: new ed(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), om = ({ count: e, followers: t }) => !g?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, sm = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function cm(e, t, n) {
	let { choice: r, count: i } = e;
	sm(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function lm(e, t, n) {
	e.count.release(), e.since = n, um(e, t, void 0, n);
}
function um(e, t, n, r) {
	let { held: i } = e.count, { trace: a } = e.choice, o = n && i ? {
		who: n,
		...i,
		...a
	} : void 0;
	e.kept !== JSON.stringify(o) && (e.kept = JSON.stringify(o), t.set(e.id, a.at, o && {
		...o,
		until: Math.min(o.until, r + 36e5)
	}, r));
}
function dm({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function fm(e, t, n, r) {
	let { id: i, choice: a } = e;
	if (e.watched === JSON.stringify(a.watch)) return;
	let o = t.get({
		who: n,
		id: i
	}, r);
	o && a.join(o);
	let { watch: s } = a, c = o && o.at > s.at ? o : s;
	t.set({
		who: n,
		id: i
	}, {
		...c,
		lost: s.lost
	}, r), e.watched = JSON.stringify(s);
}
// client/src/viewer.ts
var pm = 20, mm = 200, hm = 5e3, gm = 6e5, J = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), _m = /* @__PURE__ */ new WeakMap(), eh = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), th = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), nh = /* @__PURE__ */ new WeakMap(), rh = /* @__PURE__ */ new WeakMap(), ih = /* @__PURE__ */ new WeakMap(), ah = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), oh = class {
	constructor(e = {}) {
		_(this, Q), v(this, "counter", void 0), d(this, J, void 0), d(this, Y, void 0), d(this, _m, void 0), d(this, eh, void 0), d(this, X, void 0), d(this, th, void 0), d(this, Z, /* @__PURE__ */ new Map()), d(this, nh, !1), d(this, rh, void 0), d(this, ih, void 0), d(this, ah, 1e400), m(J, this, new em(e, (e) => f(Q, this, hh).call(this, e), () => p(Z, this).size > 0)), m(Y, this, new ep(p(J, this))), m(_m, this, !!e.token || e.name !== void 0), m(eh, this, new dd(p(J, this).gateway)), m(X, this, new sd(p(J, this).gateway, Date.now())), m(th, this, new md(p(J, this).gateway)), this.counter = e.counter ?? ho(p(J, this).gateway), (p(eh, this).all(Date.now()).length !== 0 || p(th, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			p(_m, this) && f(Q, this, gh).call(this, void 0), f(Q, this, mh).call(this);
		});
	}
	like(e) {
		return f(Q, this, ch).call(this, e, !0);
	}
	unlike(e) {
		return f(Q, this, ch).call(this, e, !1);
	}
	toggle(e) {
		return f(Q, this, ch).call(this, e, !p(Z, this).get(String(e))?.choice.liked, Date.now() + im);
	}
	async check(e) {
		let t = [];
		for (let n of ot(rt(e, h), mm)) t.push(...(await p(Y, this).check(n, sh.call(f(Q, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return p(Y, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, sh.call(f(Q, this)));
	}
	async erase() {
		let { who: e } = p(J, this);
		for (let e of p(Z, this).values()) e.choice.letGo(), f(Q, this, $).call(this, e);
		if (await Promise.all([...p(Z, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== p(J, this).who) throw p(J, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await p(Y, this).write("DELETE")
		};
		p(X, this).prune(Date.now());
		for (let e of p(X, this).ids()) f(Q, this, lh).call(this, e);
		f(Q, this, _h).call(this), f(Q, this, tg).call(this, void 0, t), f(Q, this, ng).call(this, void 0, t);
	}
	reset() {
		p(J, this).reset(), f(Q, this, mh).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {} } = {}) {
		let [a] = rt([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (a === void 0) return () => void 0;
		let [o, s] = [f(Q, this, lh).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), f(Q, this, $).call(this, o);
		};
		o.followers.add(s), p(_m, this) && p(J, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return f(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), f(Q, this, rg).call(this, Date.now() + pm);
		};
	}
};
function sh() {
	return p(Y, this).receipt ?? p(X, this).receipt(Date.now());
}
async function ch(e, t, n) {
	let r = rt([e], h)[0];
	p(J, this).who === null && await p(J, this).insist();
	let { choice: i, count: a, waiters: o } = f(Q, this, lh).call(this, r);
	i.unsent && !t && p(J, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	f(Q, this, ag).call(this);
	let c = await s;
	return c instanceof C ? h(c) : c;
}
function lh(e) {
	g && !p(nh, this) && f(Q, this, dh).call(this, g);
	let t = p(Z, this).get(e);
	return t || (t = am(e), p(Z, this).set(e, t), f(Q, this, uh).call(this, t)), t;
}
function uh(e) {
	let { who: t } = p(J, this), n = t === void 0 && !p(_m, this) && p(X, this).get(e.id)?.who === "\0guest";
	{
		let r = p(X, this), i = n ? rf : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && p(th, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function dh(e) {
	m(nh, this, !0);
	let t = () => i(() => {
		m(rh, this, new BroadcastChannel(`like-button ${p(J, this).gateway}`)), p(rh, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === p(J, this).who) return n && f(Q, this, ng).call(this, t, n);
			n || f(Q, this, mh).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of p(Z, this).values()) t.mark(e.liked);
		if (e.hidden) return f(Q, this, fh).call(this, !0);
		p(J, this).expire();
		for (let e of p(Z, this).values()) e.choice.hurry(), f(Q, this, uh).call(this, e);
		f(Q, this, ng).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		f(Q, this, fh).call(this), p(rh, this)?.close(), m(rh, this, void 0), f(Q, this, ig).call(this);
		for (let e of p(Z, this).values()) dm(e, p(X, this), Date.now());
		for (let { unsent: e } of p(Z, this).values()) e && !e.who && p(eh, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (p(rh, this) || t(), n(), f(Q, this, ph).call(this));
	});
}
function fh(e = !1) {
	let { who: t } = p(J, this);
	if (t) for (let [n, r] of p(Z, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(Y, this).write(i.liked ? "PUT" : "DELETE", n).catch(() => void 0), fm(r, p(th, this), t, Date.now());
		for (let e of r.choice.watch.lost) f(Q, this, tg).call(this, n, { lost: e });
	}
}
function ph() {
	for (let e of p(Z, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, f(Q, this, uh).call(this, e), f(Q, this, $).call(this, e);
	let { who: e } = p(J, this);
	e && f(Q, this, gh).call(this, e), f(Q, this, _h).call(this), p(J, this).identify().then(() => p(_m, this) && p(J, this).who && f(Q, this, gh).call(this, void 0), () => void 0);
}
function mh() {
	p(J, this).expire(), p(J, this).identify().catch(() => void 0);
}
function hh(e) {
	let { who: t } = p(J, this);
	if (t !== void 0 && f(Q, this, tg).call(this), e) {
		p(Y, this).forget();
		for (let e of p(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(p(J, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new au(Math.random), !p(_m, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new ed(), sm(e) || e.count.mark(void 0);
		}
	}
	for (let e of p(Z, this).values()) f(Q, this, uh).call(this, e), f(Q, this, $).call(this, e);
	t && (p(_m, this) && f(Q, this, gh).call(this, void 0), f(Q, this, gh).call(this, t), f(Q, this, _h).call(this), t !== "\0guest" && p(th, this).forget(rf), f(Q, this, eg).call(this, t));
}
function gh(e) {
	let t = Date.now();
	for (let n of p(eh, this).all(t).filter(({ who: t }) => t === e)) {
		let e = f(Q, this, lh).call(this, n.id);
		n.who !== p(J, this).who && p(eh, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === p(J, this).who), f(Q, this, $).call(this, e);
	}
}
function _h() {
	for (let { who: e, id: t } of p(th, this).contested(Date.now())) e === p(J, this).who && f(Q, this, $).call(this, f(Q, this, lh).call(this, t));
}
async function eg(e, t = hm) {
	let n = await p(J, this).adoptGuest(async (t) => {
		if (e !== p(J, this).who) throw p(J, this).gone();
		let n = await p(Y, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : h(e));
		if (!n) return !1;
		f(Q, this, tg).call(this, t, { receipt: n }), f(Q, this, ng).call(this, t, { receipt: n });
		let { liked: r } = await p(Y, this).check([t], n);
		return r.includes(t) || h(new C("refused", "the viewer may be at a limit", gm));
	}).catch((e) => e);
	e === p(J, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && f(Q, this, gh).call(this, rf) : setTimeout(() => void f(Q, this, eg).call(this, e, Math.min(2 * t, gm)), Math.max(n.retryAfter, t)));
}
function tg(e, t) {
	p(rh, this)?.postMessage({
		who: p(J, this).who,
		id: e,
		news: t
	});
}
function ng(e, t) {
	t.receipt && p(Y, this).keep(t.receipt);
	for (let [n, r] of p(Z, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? cm(r, p(X, this), p(J, this).who) : i && r.count.hold(void 0), r.choice.hear(t), f(Q, this, $).call(this, r);
	}
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		p(J, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), um(e, p(X, this), r, i), r && fm(e, p(th, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, p(eh, this), p(_m, this) ? r ?? void 0 : rf), f(Q, this, rg).call(this, Math.max(i + pm, Math.min(t.due, om(e)))), function(e, t) {
		let { choice: n, count: r, likes: i, countError: a, followers: o, presumed: s } = e, { liked: c, pending: l, delayed: ee, clickError: te, readError: u } = n;
		if (!l) for (let t of e.waiters.splice(0)) t(te ?? !!c);
		let ne = r.shown(s && !l ? s.liked : c), re = te ?? (t ? void 0 : u) ?? a, ie = {
			liked: c,
			total: ne,
			stale: !!i && (i.stale || !!a),
			pending: l,
			delayed: ee,
			signedOut: t,
			error: re
		};
		for (let e of [...o]) Object.entries(ie).every(([t, n]) => e.last?.[t] === n) || (e.last = ie, queueMicrotask(() => o.has(e) && e.changed(ie)));
	}(e, r === null);
}
function rg(e) {
	e >= p(ah, this) || (f(Q, this, ig).call(this), m(ah, this, e), m(ih, this, setTimeout(() => f(Q, this, ag).call(this), e - Date.now())));
}
function ig() {
	clearTimeout(p(ih, this)), m(ah, this, 1e400);
}
function ag() {
	f(Q, this, ig).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of p(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			p(Z, this).delete(n);
			continue;
		}
		e >= om(r) && f(Q, this, og).call(this, r);
		let o = i.next(e);
		o && "write" in o ? p(Y, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && f(Q, this, tg).call(this, n, t), g && i.delayed && i.unsent && po("warn", e.message), f(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), f(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of ot([...n.keys()], mm)) f(Q, this, sg).call(this, t, n, e);
}
async function og(e) {
	let { id: t, choice: n, count: r } = e;
	if (sm(e) && r.agrees(n.liked)) return lm(e, p(X, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [p(Y, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === p(Y, this).receipt;
	o && s && lm(e, p(X, this), Date.now()), f(Q, this, $).call(this, e);
}
async function sg(e, t, n) {
	let r = Date.now(), i = await p(Y, this).check(e, n).catch((e) => e), a = !!n && p(Y, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof C ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = p(Z, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), f(Q, this, $).call(this, o), c.held?.others === void 0 && om(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/button.ts
var cg = e("like-button", _c), 
// client/src/embed-button.ts
lg = import.meta.url;
cg.viewer ??= new oh({ gateway: new URL(".", lg) });
export { cg as LikeButtonElement, C as LikeError, oh as Viewer };
