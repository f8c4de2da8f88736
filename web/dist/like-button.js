// client/src/attempt.ts
function i(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var dt = /* @__PURE__ */ new Set();
function rs(e, t, ...n) {
	dt.has(String(t)) || (dt.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var ms = globalThis.HTMLElement ?? Object;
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
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > o) && rs("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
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
	})) && rs("error", t);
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
var g = globalThis.document, 
// client/src/connections.ts
lt = 4, ut = 2, t = globalThis, ft = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), pt = /* @__PURE__ */ new Map(), mt = /* @__PURE__ */ new Set(), ht, gt = (e) => i(() => new URL(e, g?.baseURI).origin) ?? "";
function _t({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let a = r === window ? lt : ut, o = gt(e), s = [...ft.values()].filter((e) => gt(e.url) === o), c = t && s.every((e) => e.lowPriority) ? 1 : 0;
	if (s.length + c < a) return !0;
	if (o.startsWith("http:")) return !1;
	let l = pt.get(o);
	return l === void 0 ? (ht ??= i(en), mt.add(n), !1) : !l.startsWith("http/1");
}
function en() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = gt(t);
			n === "fetch" && pt.set(e, r || pt.get(e) || "");
		}
		let t = [...mt];
		mt.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	de(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function tn(e) {
	"@babel/helpers - typeof";
	return tn = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, tn(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function v(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (tn(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (tn(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return tn(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var nn = /* @__PURE__ */ new WeakMap(), rn = /* @__PURE__ */ new WeakSet(), an = class extends EventTarget {
	constructor(e) {
		super(), _(this, rn), v(this, "readyState", 0), v(this, "onerror", void 0), d(this, nn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		f(rn, this, on).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, p(nn, this).abort();
	}
};
async function on(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: p(nn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) f(rn, this, sn).call(this, e);
	}
}
function sn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var cn = 20, ln = 5e3, un = 3e4, dn = 2, fn = () => !!i(() => navigator.serviceWorker.controller), pn = (e) => JSON.parse(e.data), y = /* @__PURE__ */ new WeakMap(), mn = /* @__PURE__ */ new WeakMap(), hn = /* @__PURE__ */ new WeakMap(), gn = /* @__PURE__ */ new WeakMap(), _n = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakSet(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = class {
	constructor(e, t = 5e3) {
		_(this, rr), v(this, "works", !1), d(this, y, void 0), d(this, mn, void 0), d(this, hn, new _e()), d(this, gn, !1), d(this, _n, void 0), d(this, er, 1e400), d(this, tr, void 0), d(this, nr, void 0), d(this, ir, () => {
			p(gn, this) && this.open();
		}), d(this, ar, () => {
			m(tr, this, void 0);
			let e = p(y, this).wanted();
			if (g?.removeEventListener("visibilitychange", p(ar, this)), e && g?.addEventListener("visibilitychange", p(ar, this)), e && !g?.hidden) return p(y, this).begin();
			f(rr, this, sr).call(this), clearTimeout(p(nr, this)), m(nr, this, void 0), p(y, this).end?.();
		}), m(y, this, e), m(mn, this, t);
	}
	get opened() {
		return p(nr, this) !== void 0;
	}
	update() {
		p(tr, this) ?? m(tr, this, setTimeout(p(ar, this), cn));
	}
	open() {
		f(rr, this, sr).call(this), this.opened || this.pollLater();
		let e = p(y, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: p(y, this).lowPriority
		};
		m(gn, this, p(hn, this).waits || !_t(t, p(ir, this)));
		let n = !p(gn, this) && i(() => ((e) => fn() ? new an(e) : new EventSource(e))(e));
		if (!n) return !1;
		m(_n, this, n), ft.set(this, t), m(er, this, Date.now() + un);
		let r = 1e400, a = () => m(er, this, Date.now() + dn * r);
		n.addEventListener("heartbeat", (e) => {
			r = pn(e).every, a();
		});
		for (let [e, t] of Object.entries(p(y, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, p(hn, this).worked(), a(), t(pn(e));
		});
		return n.onerror = () => {
			fn() && n.close(), n.readyState === 2 && p(hn, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, m(er, this, Date.now() + un);
		}, !0;
	}
	pollLater(e = p(mn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(p(nr, this)), m(nr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > p(er, this);
			e && this.works && p(y, this).silent?.(), (e || p(gn, this) || p(_n, this)?.readyState === 2 || Date.now() > t + ln) && this.open(), p(y, this).poll();
		}, e));
	}
};
function sr() {
	p(_n, this)?.close(), m(_n, this, void 0), ft.delete(this), m(gn, this, !1), m(er, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var cr = 100, lr = 5e3, ur = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), fr = /* @__PURE__ */ new WeakMap(), pr = /* @__PURE__ */ new WeakMap(), mr = /* @__PURE__ */ new WeakMap(), hr = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakSet(), ti = class {
	constructor(e) {
		_(this, S), d(this, ur, void 0), d(this, b, /* @__PURE__ */ new Map()), d(this, x, void 0), d(this, dr, new _e()), d(this, fr, /* @__PURE__ */ new Set()), d(this, pr, /* @__PURE__ */ new Set()), d(this, mr, /* @__PURE__ */ new Set()), d(this, hr, 0), d(this, gr, void 0), d(this, _r, !1), d(this, ei, 0), m(ur, this, e), m(x, this, new or({
			wanted: () => ai.call(f(S, this)),
			begin: () => f(S, this, ni).call(this),
			end: () => this.end(),
			url: () => p(mr, this).size > 0 ? e.url([...p(mr, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => f(S, this, ci).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => f(S, this, si).call(this, (e) => !p(x, this).works || !p(mr, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(rt(e, (e, t) => a.push(setTimeout(() => fi(i, e, t)))));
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
		return p(pr, this).add(t), f(S, this, ii).call(this, cr), () => void p(pr, this).delete(t);
	}
	end() {
		clearTimeout(p(gr, this)), m(gr, this, void 0), m(hr, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || p(dr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : p(ur, this).cachedFor), r = p(ei, this);
		for (let t of e) p(fr, this).add(t);
		try {
			var i;
			let r = await p(ur, this).counts(e, (e, t) => f(S, this, li).call(this, e, t), t);
			return p(dr, this).worked(), m(ei, this, (i = p(ei, this), ++i)), f(S, this, ci).call(this, r, n), ai.call(f(S, this)) || p(x, this).update(), !r.stale;
		} catch (t) {
			p(dr, this).failed(t), !p(x, this).works && r === p(ei, this) && this.fresh(!0);
			for (let n of e) f(S, this, li).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) p(fr, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== p(_r, this) && (m(_r, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of p(b, this).values()) e.likes && f(S, this, ui).call(this, e, e.likes);
	}
};
function ni() {
	let e = !p(x, this).opened;
	f(S, this, ri).call(this), f(S, this, si).call(this, () => e);
}
function ri() {
	let { opened: e } = p(x, this), t = new Set([...p(pr, this)].map(({ id: e }) => e)), n = f(S, this, oi).call(this, di), r = p(ur, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => p(mr, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !p(mr, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < p(hr, this)) return f(S, this, ii).call(this, Math.min(p(hr, this) - Date.now(), lr));
		m(hr, this, Date.now() + lr);
	}
	m(mr, this, new Set(r)), p(x, this).open();
}
function ii(e) {
	p(x, this).opened && (p(gr, this) ?? m(gr, this, setTimeout(() => {
		m(gr, this, void 0), f(S, this, ri).call(this);
	}, e)));
}
function ai() {
	return [...p(b, this).values()].some((e) => di(e) || !e.likes);
}
function oi(e) {
	return [...p(b, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function si(e) {
	let t = f(S, this, oi).call(this, (t, n) => !p(fr, this).has(n) && (!t.likes || di(t) && e(n)));
	this.read(t, p(x, this).works && t.some((e) => p(mr, this).has(e)));
}
function ci({ videos: e, stale: t = p(_r, this), as_of: n }, r) {
	this.fresh(r !== void 0 && p(x, this).works ? p(_r, this) : t, n);
	for (let t of e) {
		let e = p(b, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), f(S, this, ui).call(this, e, t));
	}
}
function li(e, t) {
	let n = p(b, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) fi(r, e, t);
}
function ui(e, t) {
	let n = this.shown({
		...t,
		stale: p(_r, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var di = ({ followers: e }) => [...e].some(({ live: e }) => e);
function fi({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var pi = ({ from: e, to: t }) => e || t ? "now" : "both", mi = ({ from: e, to: t, prefix: n }, r) => (!(e || t) || "from" in r) && (!n || "prefix" in r);
function hi(e, t) {
	if (!mi(e, t)) throw RangeError("like counter: upgrade the gateway to rank by dates or prefix");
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
gi = 1e4, _i = 35e3;
async function ea(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? gi : _i)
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
var ta = (e) => String(e).replace(/\/+$/, ""), na = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
ra = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), ia = (e) => e.toISOString?.() ?? String(e), aa = /* @__PURE__ */ new WeakMap(), oa = /* @__PURE__ */ new WeakMap(), sa = /* @__PURE__ */ new WeakMap(), ca = /* @__PURE__ */ new WeakSet(), la = class {
	constructor(e = "", t = 200, n) {
		_(this, ca), d(this, aa, void 0), d(this, oa, void 0), d(this, sa, void 0), m(aa, this, ta(e)), m(oa, this, t), m(sa, this, n);
	}
	async counts(e, t = h) {
		let n = rt(e, t), r = [];
		for (let e of this.groups(n)) r.push(await f(ca, this, ua).call(this, `videos/likes?${ct(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(nt(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ra(r)
		};
	}
	async history(e, t = {}) {
		rt([e], h);
		let { window: n, from: r, to: i, tz: a } = t;
		return f(ca, this, ua).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return rt([e], h), f(ca, this, ua).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r
		});
	}
	async trending(e = {}) {
		return hi(e, await f(ca, this, ua).call(this, "videos/trending", {
			...e,
			of: pi(e)
		}, p(sa, this)));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await f(ca, this, ua).call(this, `totals?${ct(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ra(n)
		};
	}
	stream(e, t = "videos/likes") {
		return f(ca, this, da).call(this, `${t}/stream?${ct(e)}&heartbeat=1`);
	}
	trendingStream(e) {
		let { window: t, limit: n, tz: r, from: i, to: a, prefix: o } = e;
		return f(ca, this, da).call(this, "videos/trending/stream", {
			window: t,
			limit: n,
			tz: r,
			from: i,
			to: a,
			prefix: o,
			of: pi(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ot(e, p(oa, this));
	}
};
async function ua(e, t, n) {
	let r = {
		...i(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(gi)
	}, a = await fetch(f(ca, this, da).call(this, e, t), r);
	if (a.ok) return a.json();
	let o = await a.json().catch(() => ({}));
	throw Error(`like counter: ${o.detail ?? `the gateway answered ${a.status}`}`, { cause: a });
}
function da(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, ia(t)]]);
	return `${p(aa, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var fa = 1e3, pa = /* @__PURE__ */ new WeakMap(), ma = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), ha = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakSet(), ga = class {
	constructor(e) {
		_(this, E), d(this, pa, void 0), d(this, ma, /* @__PURE__ */ new Set()), d(this, w, new or({
			wanted: () => p(ma, this).size > 0,
			begin: () => f(E, this, _a).call(this),
			end: () => f(E, this, eo).call(this),
			url: () => p(pa, this).url,
			events: {
				feed_state: ({ stale: e }) => f(E, this, ro).call(this, e),
				trending: (e) => f(E, this, no).call(this, e)
			},
			silent: () => f(E, this, ro).call(this, !0),
			poll: () => void f(E, this, to).call(this),
			lowPriority: !0
		})), d(this, ha, new _e()), d(this, T, void 0), m(pa, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return p(T, this) && t(p(T, this)), p(ma, this).add(t), p(w, this).update(), () => {
			p(ma, this).delete(t), p(w, this).update();
		};
	}
};
function _a() {
	p(w, this).opened || p(w, this).pollLater(p(w, this).open() ? fa : 0);
}
function eo() {
	p(ma, this).size === 0 && m(T, this, void 0);
}
async function to() {
	if (p(w, this).works && p(T, this) || p(ha, this).waits) return;
	let e = p(T, this);
	try {
		let t = await p(pa, this).request();
		p(ha, this).worked(), p(w, this).opened && (!p(w, this).works || p(T, this) === e) && f(E, this, io).call(this, t);
	} catch (e) {
		p(ha, this).failed(e);
		let { cause: t, message: n } = e;
		(e instanceof RangeError || t?.status === 400) && rs("error", n), p(w, this).works || f(E, this, ro).call(this, !0);
	}
}
function no(e) {
	mi(p(pa, this).query, e) && f(E, this, io).call(this, hi(p(pa, this).query, e));
}
function ro(e) {
	p(T, this) && f(E, this, io).call(this, {
		...p(T, this),
		stale: e
	});
}
function io({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(p(T, this))) {
		m(T, this, r);
		for (let e of [...p(ma, this)]) e(r);
	}
}
// client/src/windows.ts
var ao = {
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
}, oo = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), lo = class extends ti {
	constructor(...e) {
		super(...e), d(this, so, -1e400), d(this, co, void 0);
	}
	fresh(e, t) {
		!e && t && m(so, this, Math.max(p(so, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + p(so, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (p(co, this) ?? m(co, this, setTimeout(() => {
			m(co, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(p(co, this)), m(co, this, void 0);
	}
}, 
// client/src/index.ts
uo = (e) => console.error(e), fo = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), po = /* @__PURE__ */ new WeakMap(), mo = /* @__PURE__ */ new WeakMap(), ho = /* @__PURE__ */ new WeakMap(), go = /* @__PURE__ */ new WeakMap(), _o = /* @__PURE__ */ new WeakSet(), es = class extends la {
	constructor(...e) {
		super(...e), _(this, _o), d(this, po, new lo({
			counts: (e, t) => f(_o, this, ts).call(this, e, t),
			cachedFor: 0,
			events: ao,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), d(this, mo, new ti({
			counts: (e, t, n) => f(_o, this, ns).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...ao,
				totals: fo
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => p(ho, this) ? this.stream(e, "totals") : this.stream(e)
		})), d(this, ho, !0), d(this, go, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = uo) {
		return p(po, this).follow(e, t, n);
	}
	followTotals(e, t, n = uo, { live: r = !0 } = {}) {
		return p(mo, this).follow(e, t, n, r);
	}
	refresh(e) {
		return p(mo, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [p(po, this), p(mo, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = p(go, this).get(n) ?? new ga(i);
		return p(go, this).set(n, a), a.follow(t);
	}
};
async function ts(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(oo)
	};
}
async function ns(e, t, n) {
	try {
		if (p(ho, this)) return fo(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await f(_o, this, ts).call(this, e, t);
	return m(ho, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, is = n[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function as(e) {
	let t = ta(e), n = is.get(t) ?? new es(t);
	return is.set(t, n), n;
}
// client/src/like-counter-element.ts
var os, ss = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", cs = /* @__PURE__ */ new WeakMap(), ls = /* @__PURE__ */ new WeakMap(), us = /* @__PURE__ */ new WeakMap(), ds = /* @__PURE__ */ new WeakMap(), fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakSet(), r = class extends ms {
	constructor(...e) {
		super(...e), _(this, ps), d(this, cs, void 0), d(this, ls, {}), d(this, us, {}), d(this, ds, void 0), d(this, fs, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(fs, this, e), u(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		u(this, "gateway", e);
	}
	connectedCallback() {
		ee(this, ["video", "gateway"]), this.shadowRoot || a(this, ss, l(), c("span", "count"), document.createElement("i")), f(ps, this, hs).call(this);
	}
	disconnectedCallback() {
		p(cs, this)?.call(this), m(cs, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && m(ds, this, ie(n)), p(cs, this) && (e === "video" || e === "gateway" || e === "live" ? f(ps, this, hs).call(this) : n !== t && f(ps, this, gs).call(this, p(us, this)));
	}
};
function hs() {
	p(cs, this)?.call(this);
	let e = te(this, p(fs, this)), t = as(this.gateway ?? os.gatewayOf(this)), n = p(ls, this);
	m(ls, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && m(ds, this, void 0), f(ps, this, gs).call(this, e === n.id && t === n.counter ? p(us, this) : {});
	let r = t.followTotals(e === void 0 ? [] : [e], (e) => f(ps, this, gs).call(this, e), (e) => {
		f(ps, this, gs).call(this, {
			...p(us, this),
			stale: (p(us, this).total ?? p(ds, this)) !== void 0,
			error: e
		}), ue(this, e);
	}, { live: !re(this, "live") }), i = e === void 0 ? void 0 : le(this, () => t.prefer(e));
	m(cs, this, () => {
		r(), i?.();
	});
}
function gs(e) {
	let { total: t = p(ds, this), stale: n, error: r } = m(us, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = oe(this, t), a.textContent = t === void 0 ? "" : ` ${f(ps, this, _s).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), u(this, "error", r?.message);
}
function _s(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ae(this)).select(e)}`) ?? t;
}
os = r, v(r, "observedAttributes", [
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
var ec = 1e4, tc = 4, nc = /* @__PURE__ */ new WeakMap(), rc = /* @__PURE__ */ new WeakMap(), ic = /* @__PURE__ */ new WeakMap(), ac = /* @__PURE__ */ new WeakMap(), oc = /* @__PURE__ */ new WeakSet(), sc = class {
	constructor(e) {
		_(this, oc), v(this, "region", c("div", "status")), d(this, nc, c("span", "message")), d(this, rc, void 0), d(this, ic, void 0), d(this, ac, 0), m(rc, this, e), this.region.setAttribute("role", "status"), this.region.append(p(nc, this));
	}
	say(e) {
		if (clearTimeout(p(ic, this)), p(ac, this) && cancelAnimationFrame(p(ac, this)), p(nc, this).textContent = "", !e) return p(nc, this).removeAttribute("popover");
		m(ic, this, setTimeout(() => this.say(""), ec)), "showPopover" in p(nc, this) && getComputedStyle(p(nc, this)).position === "fixed" && f(oc, this, cc).call(this), p(nc, this).textContent = e;
	}
};
function cc() {
	let e = p(nc, this);
	if (m(ac, this, requestAnimationFrame(() => f(oc, this, cc).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = p(rc, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - tc);
	e.style.setProperty("--x", `${Math.max(tc, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var lc = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", uc = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, dc = /* @__PURE__ */ new Set(), fc, pc = /* @__PURE__ */ new WeakMap(), mc = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), hc = /* @__PURE__ */ new WeakMap(), gc = /* @__PURE__ */ new WeakMap(), _c = /* @__PURE__ */ new WeakMap(), el = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), tl = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakMap(), il = /* @__PURE__ */ new WeakMap(), al = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), ol = class extends ms {
	constructor(...e) {
		super(...e), _(this, k), d(this, pc, void 0), d(this, mc, void 0), d(this, D, void 0), d(this, hc, {}), d(this, gc, {}), d(this, _c, !1), d(this, el, {}), d(this, O, {}), d(this, tl, !1), d(this, nl, !1), d(this, rl, void 0), d(this, il, void 0), d(this, al, void 0);
	}
	static get viewer() {
		return fc;
	}
	static set viewer(e) {
		fc = e;
		for (let e of dc) f(k, e, ul).call(e);
	}
	get viewer() {
		return p(pc, this) ?? fc;
	}
	set viewer(e) {
		e !== p(pc, this) && (m(pc, this, e), f(k, this, ul).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(mc, this, e), u(this, "video", e);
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
		]), p(D, this) ?? m(D, this, f(k, this, cl).call(this)), dc.add(this), f(k, this, dl).call(this);
	}
	disconnectedCallback() {
		dc.delete(this), f(k, this, ul).call(this);
	}
	formDisabledCallback() {
		p(D, this) && (p(D, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		p(tl, this) || (e === "disabled" && !ne(n) && (this.disabled = !1), e === "pressed" && (p(gc, this).liked = m(_c, this, ne(n))), e === "total" && (p(gc, this).total = ie(n)), f(k, this, ul).call(this));
	}
	focus(e) {
		p(D, this)?.button.focus(e);
	}
};
function sl() {
	return te(this, p(mc, this));
}
function cl() {
	let e = c("button", "button"), t = {
		button: e,
		heart: l(),
		label: c("span", "label"),
		count: c("span", "count"),
		message: new sc(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => f(k, this, ml).call(this, e), a(this, lc, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || f(k, this, ml).call(this, t);
	}), t;
}
function ll() {
	let { button: e, label: t } = p(D, this);
	t.textContent = this.getAttribute("label") || "Like", u(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function ul() {
	p(nl, this) || (m(nl, this, !0), queueMicrotask(() => {
		m(nl, this, !1), f(k, this, dl).call(this);
	}));
}
function dl() {
	let e = p(il, this);
	if (p(al, this)?.call(this), m(il, this, m(al, this, void 0)), !dc.has(this)) return e && m(el, this, {
		liked: p(O, this).liked,
		total: p(O, this).total
	}), e?.();
	let [t, n, r, i] = [
		sl.call(f(k, this)),
		this.viewer,
		p(hc, this),
		fl.call(f(k, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? p(gc, this) : {
		...p(el, this),
		...p(gc, this)
	};
	p(gc, this).total !== void 0 && (o.liked ??= p(_c, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && p(O, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || f(k, this, gl).call(this, ""), m(hc, this, {
		id: t,
		viewer: n
	}), m(el, this, o), m(gc, this, {}), f(k, this, ll).call(this), this.formDisabledCallback(), f(k, this, pl).call(this, s ? p(O, this) : o), t !== void 0 && n && (m(il, this, n.follow(t, (e) => f(k, this, pl).call(this, e), {
		count: i,
		live: !re(this, "live"),
		initial: o
	})), i && m(al, this, le(this, () => n.counter.prefer(t)))), e?.();
}
function fl() {
	return !re(this, "count");
}
function pl(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = p(D, this), te = p(O, this);
	m(O, this, e), u(c, "aria-pressed", !!t), u(l, "fill", t ? "currentColor" : "none"), ee.textContent = fl.call(f(k, this)) ? oe(this, n) : "", m(tl, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) u(this, e, n ? "" : null);
	u(this, "error", s?.message), this.hasAttribute("tabindex") || (this.tabIndex = 0), m(tl, this, !1);
	let ne = !t != !te.liked;
	(ne || !a != !te.delayed) && f(k, this, gl).call(this, a ? f(k, this, hl).call(this, "delayed") : ""), ne && te.pending && !i && s && "kind" in s && f(k, this, gl).call(this, f(k, this, hl).call(this, s.kind)), s && s.message !== te.error?.message && ue(this, s);
}
function ml(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), p(nl, this) && f(k, this, dl).call(this);
	let { id: t, viewer: n } = p(hc, this);
	if (f(k, this, gl).call(this, p(O, this).delayed ? f(k, this, hl).call(this, "delayed") : ""), t === void 0 || !n) return f(k, this, pl).call(this, {
		...p(O, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(p(rl, this)?.id !== t || p(rl, this).ended) && m(rl, this, {
		id: t,
		before: p(O, this).liked
	});
	let r = p(rl, this);
	m(el, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === sl.call(f(k, this)) && (n !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && rs("warn", i), n === "failed" && p(O, this).signedOut && ue(this, e), f(k, this, gl).call(this, f(k, this, hl).call(this, n)));
	});
}
function hl(e) {
	return this.getAttribute(`${e}-text`) ?? uc[e];
}
function gl(e) {
	p(D, this).message.say(e);
}
v(ol, "observedAttributes", [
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
]), v(ol, "formAssociated", !0);
var _l = 6e4, eu = 5e3, tu = {
	first: 500,
	last: 3e4
}, nu = 6e4, ru = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), iu = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), au = /* @__PURE__ */ new WeakMap(), ou = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), su = /* @__PURE__ */ new WeakMap(), cu = /* @__PURE__ */ new WeakMap(), lu = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), uu = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), du = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), fu = class e {
	constructor(e) {
		_(this, B), d(this, ru, void 0), d(this, A, void 0), d(this, j, void 0), d(this, M, 0), d(this, N, "idle"), d(this, iu, void 0), d(this, P, void 0), d(this, au, void 0), d(this, ou, void 0), d(this, F, []), d(this, su, 0), d(this, cu, 0), d(this, lu, !1), d(this, I, 0), d(this, L, 0), d(this, uu, 0), d(this, R, []), d(this, z, void 0), d(this, du, void 0), m(ru, this, e);
	}
	get liked() {
		return p(N, this) === "await" ? p(iu, this).liked : p(N, this) === "write" ? p(j, this).liked : p(A, this);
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
		return p(N, this) === "write" && p(lu, this);
	}
	get clickError() {
		return p(z, this);
	}
	get readError() {
		return p(du, this);
	}
	get due() {
		return p(P, this) ? 1e400 : p(N, this) === "await" ? Math.max(p(I, this), p(iu, this).until) : p(N, this) === "write" ? p(su, this) : p(I, this);
	}
	busy(e) {
		return this.pending || p(R, this).some(({ until: t }) => e < t + eu);
	}
	assume(e) {
		p(A, this) ?? m(A, this, e);
	}
	press(e, t, n) {
		f(B, this, mu).call(this, {
			liked: e,
			at: Math.max(t, p(M, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		f(B, this, pu).call(this, e.at) && (n && f(B, this, gu).call(this, {
			...e,
			until: t + _l
		}), f(B, this, mu).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && p(N, this) !== "write" && f(B, this, pu).call(this, e)) {
			if (m(M, this, e), m(j, this, void 0), m(z, this, void 0), m(F, this, [.../* @__PURE__ */ new Set([...p(F, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				m(N, this, "await"), m(iu, this, {
					liked: t,
					at: e,
					until: n + eu
				}), f(B, this, gu).call(this, {
					liked: t,
					at: e,
					until: n + _l
				});
			} else m(A, this, t), m(N, this, p(F, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) f(B, this, gu).call(this, e);
		p(N, this) === "write" || e < p(M, this) || (e > p(M, this) && m(j, this, void 0), !t || e === p(M, this) && p(z, this) || (m(M, this, e), p(j, this) ?? m(j, this, t)));
	}
	leave(e, t = !1) {
		if (p(N, this) !== "write") return;
		let n = p(j, this);
		if (t && p(P, this)?.click === n) return;
		p(P, this) && f(B, this, gu).call(this, {
			...p(P, this).click,
			until: e + _l
		});
		let r = p(R, this).some(({ liked: e }) => e !== n.liked), i = p(L, this) === 0 && e >= p(cu, this);
		if (p(au, this)?.liked !== n.liked && (r || i)) return f(B, this, gu).call(this, {
			...n,
			until: e + _l
		}), m(au, this, n), n;
	}
	restored(t) {
		if (p(N, this) === "write" && !t) return this;
		let n = new e(p(ru, this));
		return m(A, n, this.liked), m(F, n, p(F, this)), this.pending && m(N, n, "verify"), n;
	}
	hurry() {
		m(su, this, p(cu, this));
	}
	letGo() {
		p(j, this) && m(j, this, {
			liked: p(j, this).liked,
			at: p(j, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		m(ou, this, void 0), m(I, this, 0), t && p(F, this).push(t), n && f(B, this, gu).call(this, n), e && (p(P, this) && p(P, this).click.liked !== e.liked && (p(P, this).crossed = !0), e.at > p(M, this) || e.at === p(M, this) && (e.liked || !p(j, this)?.liked) ? (m(M, this, e.at), m(j, this, e), m(A, this, e.liked), m(z, this, void 0), m(L, this, 0), p(P, this) || m(N, this, "idle")) : p(j, this) && p(j, this).liked !== e.liked && f(B, this, ed).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return p(N, this) === "write" ? (m(L, this, (t = p(L, this), ++t)), m(au, this, p(j, this)), m(P, this, {
			click: p(j, this),
			covers: p(F, this).length,
			crossed: !1
		}), { write: p(j, this) }) : (m(I, this, 1e400), m(ou, this, { after: p(F, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = p(P, this), a = n.liked === p(j, this).liked;
		if (m(P, this, void 0), m(au, this, void 0), m(I, this, m(uu, this, 0)), m(lu, this, typeof e != "string"), typeof e == "string") return p(F, this).splice(0, r, e), m(A, this, n.liked), a && !i && m(N, this, "verify"), {
			click: a ? p(j, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (p(j, this).until ?? 0), c = a && !s && (o > nu || p(L, this) >= 5);
		return (s || o <= nu) && (m(cu, this, t + o), m(su, this, t + (c ? o : f(B, this, td).call(this, p(L, this), o)))), c && (m(lu, this, !1), m(N, this, "idle"), m(j, this, void 0), m(z, this, e)), o < 1e400 && e.status !== 429 ? { lost: f(B, this, gu).call(this, {
			...n,
			until: t + _l
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === p(ou, this) && (m(ou, this, void 0), m(du, this, t instanceof C ? t : void 0), t instanceof C ? f(B, this, _u).call(this, t.retryAfter, r) : t.stale && !e.after ? (p(A, this) ?? m(A, this, t.liked), f(B, this, _u).call(this, 0, r)) : (m(uu, this, 0), p(F, this).shift(), t.abandoned && p(F, this).length === 0 && t.liked !== p(A, this) && m(z, this, new C("failed", "the click could not be confirmed")), p(F, this).length === 0 ? f(B, this, hu).call(this, t.liked, n, r) : m(I, this, 0)), !0);
	}
};
function pu(e) {
	return e > p(M, this) || e === p(M, this) && p(N, this) === "await";
}
function mu(e) {
	m(M, this, e.at), m(j, this, e), m(L, this, 0), this.hurry(), f(B, this, ed).call(this);
}
function hu(e, t, n) {
	let r = p(j, this)?.liked === !e;
	m(A, this, e);
	let i = p(R, this).some((n) => n.liked === e && n.at <= p(M, this) && t < n.until + 6e4);
	if (m(R, this, p(R, this).filter(({ until: e }) => t < e)), r && i && (p(L, this) < 5 || n < (p(j, this).until ?? 0))) return m(su, this, Math.max(p(su, this), n + f(B, this, td).call(this, p(L, this), 0))), f(B, this, ed).call(this);
	r && !e && this.pending && m(z, this, new C("refused", "the like was not counted; the viewer may be at a limit")), r || m(L, this, 0), p(R, this).some((t) => t.liked !== e) && m(I, this, n + eu), m(N, this, "idle");
}
function gu(e) {
	return p(R, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || m(R, this, [...p(R, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function _u(e, t) {
	var n;
	(m(uu, this, (n = p(uu, this), ++n)) >= 5 || e === void 0) && m(N, this, "idle"), e !== void 0 && m(I, this, t + f(B, this, td).call(this, p(uu, this), Math.min(e, nu)));
}
function ed() {
	m(N, this, "write"), m(ou, this, m(z, this, void 0));
}
function td(e, t) {
	return Math.max(t, Math.min(tu.first * 2 ** (e - 1), tu.last)) * (1 + p(ru, this).call(this) / 2);
}
// client/src/count.ts
var nd = 1e4, rd = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakSet(), sd = class {
	constructor() {
		_(this, od), d(this, rd, void 0), d(this, V, void 0), d(this, H, void 0), d(this, id, !1), d(this, ad, void 0);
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
		p(V, this) ?? m(V, this, f(od, this, cd).call(this, e) ?? p(ad, this)?.others), m(H, this, 1e400);
	}
	mark(e) {
		p(ad, this) ?? m(ad, this, { others: p(V, this) ?? f(od, this, cd).call(this, e) });
	}
	checked(e) {
		e && p(ad, this) && this.hold(void 0), m(ad, this, void 0);
	}
	resume({ others: e, until: t }) {
		p(V, this) ?? m(V, this, p(ad, this)?.others), m(H, this, Math.max(p(H, this) ?? 0, t)), e !== void 0 && (m(V, this, Math.max(p(V, this) ?? e, e)), m(id, this, !0));
	}
	release() {
		m(V, this, m(H, this, void 0)), m(id, this, !1);
	}
	update(e, t, n) {
		m(rd, this, e), p(H, this) !== void 0 && m(H, this, t ? 1e400 : Math.min(p(H, this), n + nd)), p(V, this) !== void 0 && e !== void 0 && (m(V, this, Math.max(p(V, this), e - 1)), p(id, this) || m(V, this, Math.min(p(V, this), e)));
	}
	agrees(e) {
		return p(V, this) !== void 0 && e !== void 0 && this.shown(e) === p(rd, this);
	}
	shown(e) {
		if (p(rd, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, p(V, this) === void 0 || e === void 0 ? p(rd, this) : p(V, this) + t);
	}
};
function cd(e) {
	return p(rd, this) === void 0 || e === void 0 ? void 0 : p(rd, this) - Number(e);
}
// client/src/kept.ts
var ld = /* @__PURE__ */ new WeakMap(), ud = class {
	constructor(e, t) {
		d(this, ld, void 0), m(ld, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return dd((t) => JSON.parse(t.getItem(p(ld, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = p(ld, this) + e;
		return !!dd((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (dd((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(p(ld, this))).map((e) => e.slice(p(ld, this).length));
	}
}, dd = (e) => i(() => g && e(localStorage)), fd = 36e5, pd = /* @__PURE__ */ new WeakMap(), md = class {
	constructor(e, t) {
		d(this, pd, void 0), m(pd, this, new ud(e, "count")), this.prune(t - fd);
	}
	ids() {
		return p(pd, this).names();
	}
	get(e) {
		return p(pd, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? p(pd, this).set(e, n) : a && p(pd, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		p(pd, this).sift(({ until: t }) => e < t);
	}
}, hd = 1e4, gd = /* @__PURE__ */ new WeakMap(), _d = /* @__PURE__ */ new WeakSet(), ef = class {
	constructor(e) {
		_(this, _d), d(this, gd, void 0), m(gd, this, new ud(e, "click"));
	}
	put(e) {
		return f(_d, this, tf).call(this, e) || p(gd, this).set(of(e), e);
	}
	remove(e) {
		f(_d, this, tf).call(this, e) || p(gd, this).set(of(e));
	}
	all(e) {
		return p(gd, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + hd));
	}
};
function tf(e) {
	return (p(gd, this).get(of(e))?.click?.at ?? 0) > e.click.at;
}
var nf = /* @__PURE__ */ new WeakMap(), rf = class {
	constructor(e) {
		d(this, nf, void 0), m(nf, this, new ud(e, "watch"));
	}
	get(e, t) {
		let n = p(nf, this).get(of(e));
		return n && af(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		p(nf, this).set(of(e), af(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		p(nf, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return p(nf, this).sift((t) => af(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, af = (e, t) => !!i(() => e.lost.some(({ until: e }) => t < e)), of = ({ who: e, id: t }) => JSON.stringify([e, t]);
// client/src/token.ts
function sf(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var cf = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function lf(e) {
	let t = sf(e);
	if (!t) throw new C("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !cf.has(e))));
}
var uf = 864e5, 
// client/src/guest.ts
df = "\0guest", ff = 864e5, pf = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), mf = /* @__PURE__ */ new WeakMap(), hf = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakSet(), gf = class {
	constructor(e) {
		_(this, W), d(this, pf, void 0), d(this, U, void 0), d(this, mf, void 0), d(this, hf, !1), m(pf, this, e), m(U, this, new ud(e.gateway, "guest"));
	}
	get exists() {
		return !!(np.call(f(W, this)) ?? f(W, this, G).call(this));
	}
	get possible() {
		return this.exists || p(U, this).set("probe", "0".repeat(64)) && p(U, this).set("probe");
	}
	async request(e, t, n) {
		let r = f(W, this, G).call(this);
		try {
			if (r) return await f(W, this, tp).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(np.call(f(W, this)) ?? n)) throw e;
		}
		if (!np.call(f(W, this)) && !p(U, this).set("secret", rp())) throw new C("failed", "the browser's storage is full");
		(n || !p(mf, this)) && m(mf, this, f(W, this, ep).call(this, n).finally(() => m(mf, this, void 0)));
		let { token: i, receipt: a } = await p(mf, this);
		return n && a ? { receipt: a } : f(W, this, tp).call(this, "pass", i, e, t);
	}
	fetchToken() {
		p(hf, this) || !np.call(f(W, this)) || f(W, this, G).call(this) || (m(hf, this, !0), f(W, this, ep).call(this).catch(() => void 0));
	}
	async renew() {
		let e = f(W, this, G).call(this);
		e && Date.now() >= e.since + ff && await f(W, this, ep).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...p(U, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await f(W, this, _f).call(this, t, e).catch((e) => e.status === 401 || h(e));
	}
};
async function _f(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = f(W, this, G).call(this, e) ?? h(new C("failed", "another tab has moved the guest", 0));
		return f(W, this, tp).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(f(W, this, G).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : h(e));
		if (a.length === 0 && s) throw new C("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", na(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), p(U, this).set(e), e === "pass" && p(U, this).set("secret"));
}
async function ep(e, t) {
	let [n, r] = [np.call(f(W, this)), f(W, this, G).call(this)], i = await p(pf, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [f(W, this, G).call(this), lf(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && lf(a.token) === o;
	return (!a || s || p(U, this).set(`former ${lf(a.token)}`, a)) && (p(U, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), p(U, this).set(`former ${o}`)), i;
}
async function tp(e, t, n, r) {
	let i = await p(pf, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [f(W, this, G).call(this, e), i];
	return o && a && lf(a.token) === lf(t) && p(U, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function np() {
	return p(U, this).get("secret");
}
function G(e = "pass") {
	return p(U, this).get(e);
}
var rp = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
ip = 36e5, ap = /* @__PURE__ */ new WeakMap(), op = /* @__PURE__ */ new WeakMap(), sp = class {
	constructor(e) {
		v(this, "receipt", void 0), d(this, ap, void 0), d(this, op, /* @__PURE__ */ new Map()), m(ap, this, e);
	}
	forget() {
		this.receipt = void 0, p(op, this).clear();
	}
	abandoned(e, t) {
		return t - (p(op, this).get(e) ?? t) >= ip;
	}
	async write(e, t) {
		let { receipt: n } = await p(ap, this).request(e, t ? na(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new C("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return p(op, this).set(e, Date.now()), this.receipt = e;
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
		if (!t) return p(ap, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await p(ap, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return p(op, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (p(op, this).get(t) ?? -1e400) < ip) throw new C("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
cp = /* @__PURE__ */ new WeakMap(), lp = /* @__PURE__ */ new WeakMap(), up = /* @__PURE__ */ new WeakMap(), dp = /* @__PURE__ */ new WeakMap(), fp = /* @__PURE__ */ new WeakSet(), pp = class {
	constructor(e = "", t) {
		_(this, fp), v(this, "gateway", void 0), d(this, cp, void 0), d(this, lp, void 0), d(this, up, void 0), d(this, dp, void 0), this.gateway = ta(e), m(cp, this, t);
	}
	prepare() {
		p(cp, this) === void 0 && f(fp, this, mp).call(this).catch(() => void 0);
	}
	expire() {
		m(up, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await f(fp, this, mp).call(this).catch((e) => p(dp, this) ?? h(e))).guests;
		p(lp, this) ?? m(lp, this, ea(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await p(lp, this).catch(() => f(fp, this, mp).call(this));
		return !!(p(dp, this) ?? m(dp, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return ea(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = p(cp, this) ?? (p(dp, this) ?? await f(fp, this, mp).call(this)).api;
		return ea(ta(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (p(cp, this) !== void 0) throw e;
			this.expire();
			let t = f(fp, this, mp).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new C("failed", "the API has moved", 0) : e;
		});
	}
};
function mp() {
	return p(up, this) ?? m(up, this, ea(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => m(dp, this, e), (e) => (this.expire(), h(e))));
}
// client/src/session.ts
var hp = 1e4, gp = /* @__PURE__ */ new WeakMap(), _p = /* @__PURE__ */ new WeakMap(), em = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), tm = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), nm = /* @__PURE__ */ new WeakMap(), rm = /* @__PURE__ */ new WeakMap(), im = /* @__PURE__ */ new WeakMap(), am = /* @__PURE__ */ new WeakMap(), om = /* @__PURE__ */ new WeakSet(), sm = class {
	constructor(e, t, n) {
		_(this, om), v(this, "gateway", void 0), v(this, "who", void 0), d(this, gp, void 0), d(this, _p, void 0), d(this, em, void 0), d(this, K, void 0), d(this, tm, void 0), d(this, q, void 0), d(this, nm, void 0), d(this, rm, !1), d(this, im, !0), d(this, am, 0), m(tm, this, new pp(e.gateway, e.api)), this.gateway = p(tm, this).gateway, m(gp, this, e), m(_p, this, t), m(em, this, n), m(K, this, new gf(p(tm, this)));
	}
	async insist() {
		if (m(im, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		p(tm, this).expire(), m(q, this, void 0), clearTimeout(p(nm, this));
	}
	reset() {
		this.expire(), f(om, this, um).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = p(q, this) ?? m(q, this, f(om, this, lm).call(this, f(om, this, cm).call(this))), t = await e.catch((e) => new C("failed", `no token: ${String(e)}`, 0));
			if (e === p(q, this) || p(q, this) === void 0 && t instanceof C) {
				if (t instanceof C) throw this.expire(), t;
				return f(om, this, um).call(this, p(gp, this).name ?? (t === "\0guest" ? "\0guest" : t ? lf(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = p(am, this), i = () => {
			if (this.who === null || r !== p(am, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [p(q, this), this.who === df];
			if (i(), s && !p(K, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			p(em, this).call(this) && p(tm, this).prepare();
			let c = `/viewers/${encodeURIComponent(p(gp, this).name ?? "me")}`, l = await (s ? p(K, this).request(e, t, n) : p(tm, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof C)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === p(q, this) && (m(rm, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && p(K, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === df;
		t && await p(K, this).renew().catch(() => void 0), await p(K, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new C("failed", "the viewer has changed");
		let e = new C("signed-out", "nobody is signed in");
		return p(gp, this).token || (e.remedy = `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${p(K, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage"}`), e;
	}
};
async function cm() {
	let e = p(rm, this);
	m(rm, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, gi, "the function did not answer in time");
		(async () => p(gp, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || p(gp, this).name !== void 0 || !p(K, this).possible) return t;
	let { exists: n } = p(K, this);
	return await p(tm, this).guests(p(im, this) && !n).catch((e) => n || e.status !== 404 && h(e)) ? df : t;
}
function lm(e) {
	let t = () => {
		if (g?.hidden || !p(em, this).call(this)) return this.expire();
		let t = f(om, this, cm).call(this);
		t.then(() => {
			e === p(q, this) && (m(q, this, f(om, this, lm).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(hp));
	}, n = (n) => {
		g && e === p(q, this) && m(nm, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = sf(e) ?? {};
		if (typeof n != "number") return uf;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(uf, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function um(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && m(am, this, (t = p(am, this), ++t)), this.who = e, p(_p, this).call(this, n);
}
// client/src/video.ts
var dm = 36e5, fm = (e) => ({
	id: e,
	choice: new fu(Math.random),
	count: new sd(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), pm = ({ count: e, followers: t }) => !g?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, mm = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function hm(e, t, n) {
	let { choice: r, count: i } = e;
	mm(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function gm(e, t, n) {
	e.count.release(), e.since = n, _m(e, t, void 0, n);
}
function _m(e, t, n, r) {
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
function eh({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function th(e, t, n, r) {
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
var nh = 20, rh = 200, ih = 5e3, ah = 6e5, J = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), oh = /* @__PURE__ */ new WeakMap(), sh = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), ch = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), lh = /* @__PURE__ */ new WeakMap(), uh = /* @__PURE__ */ new WeakMap(), dh = /* @__PURE__ */ new WeakMap(), fh = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), ph = class {
	constructor(e = {}) {
		_(this, Q), v(this, "counter", void 0), d(this, J, void 0), d(this, Y, void 0), d(this, oh, void 0), d(this, sh, void 0), d(this, X, void 0), d(this, ch, void 0), d(this, Z, /* @__PURE__ */ new Map()), d(this, lh, !1), d(this, uh, void 0), d(this, dh, void 0), d(this, fh, 1e400), m(J, this, new sm(e, (e) => f(Q, this, ig).call(this, e), () => p(Z, this).size > 0)), m(Y, this, new sp(p(J, this))), m(oh, this, !!e.token || e.name !== void 0), m(sh, this, new ef(p(J, this).gateway)), m(X, this, new md(p(J, this).gateway, Date.now())), m(ch, this, new rf(p(J, this).gateway)), this.counter = e.counter ?? as(p(J, this).gateway), (p(sh, this).all(Date.now()).length !== 0 || p(ch, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			p(oh, this) && f(Q, this, ag).call(this, void 0), f(Q, this, rg).call(this);
		});
	}
	like(e) {
		return f(Q, this, hh).call(this, e, !0);
	}
	unlike(e) {
		return f(Q, this, hh).call(this, e, !1);
	}
	toggle(e) {
		return f(Q, this, hh).call(this, e, !p(Z, this).get(String(e))?.choice.liked, Date.now() + dm);
	}
	async check(e) {
		let t = [];
		for (let n of ot(rt(e, h), rh)) t.push(...(await p(Y, this).check(n, mh.call(f(Q, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return p(Y, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, mh.call(f(Q, this)));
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
		for (let e of p(X, this).ids()) f(Q, this, gh).call(this, e);
		f(Q, this, og).call(this), f(Q, this, cg).call(this, void 0, t), f(Q, this, lg).call(this, void 0, t);
	}
	reset() {
		p(J, this).reset(), f(Q, this, rg).call(this);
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
		let [o, s] = [f(Q, this, gh).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), f(Q, this, $).call(this, o);
		};
		o.followers.add(s), p(oh, this) && p(J, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return f(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), f(Q, this, ug).call(this, Date.now() + nh);
		};
	}
};
function mh() {
	return p(Y, this).receipt ?? p(X, this).receipt(Date.now());
}
async function hh(e, t, n) {
	let r = rt([e], h)[0];
	p(J, this).who === null && await p(J, this).insist();
	let { choice: i, count: a, waiters: o } = f(Q, this, gh).call(this, r);
	i.unsent && !t && p(J, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	f(Q, this, fg).call(this);
	let c = await s;
	return c instanceof C ? h(c) : c;
}
function gh(e) {
	g && !p(lh, this) && f(Q, this, eg).call(this, g);
	let t = p(Z, this).get(e);
	return t || (t = fm(e), p(Z, this).set(e, t), f(Q, this, _h).call(this, t)), t;
}
function _h(e) {
	let { who: t } = p(J, this), n = t === void 0 && !p(oh, this) && p(X, this).get(e.id)?.who === "\0guest";
	{
		let r = p(X, this), i = n ? df : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && p(ch, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function eg(e) {
	m(lh, this, !0);
	let t = () => i(() => {
		m(uh, this, new BroadcastChannel(`like-button ${p(J, this).gateway}`)), p(uh, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === p(J, this).who) return n && f(Q, this, lg).call(this, t, n);
			n || f(Q, this, rg).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of p(Z, this).values()) t.mark(e.liked);
		if (e.hidden) return f(Q, this, tg).call(this, !0);
		p(J, this).expire();
		for (let e of p(Z, this).values()) e.choice.hurry(), f(Q, this, _h).call(this, e);
		f(Q, this, lg).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		f(Q, this, tg).call(this), p(uh, this)?.close(), m(uh, this, void 0), f(Q, this, dg).call(this);
		for (let e of p(Z, this).values()) eh(e, p(X, this), Date.now());
		for (let { unsent: e } of p(Z, this).values()) e && !e.who && p(sh, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (p(uh, this) || t(), n(), f(Q, this, ng).call(this));
	});
}
function tg(e = !1) {
	let { who: t } = p(J, this);
	if (t) for (let [n, r] of p(Z, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(Y, this).write(i.liked ? "PUT" : "DELETE", n).catch(() => void 0), th(r, p(ch, this), t, Date.now());
		for (let e of r.choice.watch.lost) f(Q, this, cg).call(this, n, { lost: e });
	}
}
function ng() {
	for (let e of p(Z, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, f(Q, this, _h).call(this, e), f(Q, this, $).call(this, e);
	let { who: e } = p(J, this);
	e && f(Q, this, ag).call(this, e), f(Q, this, og).call(this), p(J, this).identify().then(() => p(oh, this) && p(J, this).who && f(Q, this, ag).call(this, void 0), () => void 0);
}
function rg() {
	p(J, this).expire(), p(J, this).identify().catch(() => void 0);
}
function ig(e) {
	let { who: t } = p(J, this);
	if (t !== void 0 && f(Q, this, cg).call(this), e) {
		p(Y, this).forget();
		for (let e of p(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(p(J, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new fu(Math.random), !p(oh, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new sd(), mm(e) || e.count.mark(void 0);
		}
	}
	for (let e of p(Z, this).values()) f(Q, this, _h).call(this, e), f(Q, this, $).call(this, e);
	t && (p(oh, this) && f(Q, this, ag).call(this, void 0), f(Q, this, ag).call(this, t), f(Q, this, og).call(this), t !== "\0guest" && p(ch, this).forget(df), f(Q, this, sg).call(this, t));
}
function ag(e) {
	let t = Date.now();
	for (let n of p(sh, this).all(t).filter(({ who: t }) => t === e)) {
		let e = f(Q, this, gh).call(this, n.id);
		n.who !== p(J, this).who && p(sh, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === p(J, this).who), f(Q, this, $).call(this, e);
	}
}
function og() {
	for (let { who: e, id: t } of p(ch, this).contested(Date.now())) e === p(J, this).who && f(Q, this, $).call(this, f(Q, this, gh).call(this, t));
}
async function sg(e, t = ih) {
	let n = await p(J, this).adoptGuest(async (t) => {
		if (e !== p(J, this).who) throw p(J, this).gone();
		let n = await p(Y, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : h(e));
		if (!n) return !1;
		f(Q, this, cg).call(this, t, { receipt: n }), f(Q, this, lg).call(this, t, { receipt: n });
		let { liked: r } = await p(Y, this).check([t], n);
		return r.includes(t) || h(new C("refused", "the viewer may be at a limit", ah));
	}).catch((e) => e);
	e === p(J, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && f(Q, this, ag).call(this, df) : setTimeout(() => void f(Q, this, sg).call(this, e, Math.min(2 * t, ah)), Math.max(n.retryAfter, t)));
}
function cg(e, t) {
	p(uh, this)?.postMessage({
		who: p(J, this).who,
		id: e,
		news: t
	});
}
function lg(e, t) {
	t.receipt && p(Y, this).keep(t.receipt);
	for (let [n, r] of p(Z, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? hm(r, p(X, this), p(J, this).who) : i && r.count.hold(void 0), r.choice.hear(t), f(Q, this, $).call(this, r);
	}
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		p(J, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), _m(e, p(X, this), r, i), r && th(e, p(ch, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, p(sh, this), p(oh, this) ? r ?? void 0 : df), f(Q, this, ug).call(this, Math.max(i + nh, Math.min(t.due, pm(e)))), function(e, t) {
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
function ug(e) {
	e >= p(fh, this) || (f(Q, this, dg).call(this), m(fh, this, e), m(dh, this, setTimeout(() => f(Q, this, fg).call(this), e - Date.now())));
}
function dg() {
	clearTimeout(p(dh, this)), m(fh, this, 1e400);
}
function fg() {
	f(Q, this, dg).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of p(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			p(Z, this).delete(n);
			continue;
		}
		e >= pm(r) && f(Q, this, pg).call(this, r);
		let o = i.next(e);
		o && "write" in o ? p(Y, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && f(Q, this, cg).call(this, n, t), g && i.delayed && i.unsent && rs("warn", e.message), f(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), f(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of ot([...n.keys()], rh)) f(Q, this, mg).call(this, t, n, e);
}
async function pg(e) {
	let { id: t, choice: n, count: r } = e;
	if (mm(e) && r.agrees(n.liked)) return gm(e, p(X, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [p(Y, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === p(Y, this).receipt;
	o && s && gm(e, p(X, this), Date.now()), f(Q, this, $).call(this, e);
}
async function mg(e, t, n) {
	let r = Date.now(), i = await p(Y, this).check(e, n).catch((e) => e), a = !!n && p(Y, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof C ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = p(Z, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), f(Q, this, $).call(this, o), c.held?.others === void 0 && pm(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/button.ts
var hg = e("like-button", ol), 
// client/src/embed-button.ts
gg = import.meta.url;
hg.viewer ??= new ph({ gateway: new URL(".", gg) });
export { hg as LikeButtonElement, C as LikeError, ph as Viewer };
