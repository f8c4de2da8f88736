// client/src/attempt.ts
function i(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var dt = /* @__PURE__ */ new Set();
function ns(e, t, ...n) {
	dt.has(String(t)) || (dt.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var gs = globalThis.HTMLElement ?? Object;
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
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > o) && ns("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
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
function ue(e, t, n) {
	let { message: r } = t;
	u(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: r,
		cancelable: !0
	})) && (ns("error", t), n && ns("warn", n));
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
}), ia = (e) => e.toISOString?.() ?? String(e), aa = /* @__PURE__ */ new WeakMap(), oa = /* @__PURE__ */ new WeakMap(), sa = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), ca = class {
	constructor(e = "", t = 200, n) {
		_(this, w), d(this, aa, void 0), d(this, oa, void 0), d(this, sa, void 0), m(aa, this, ta(e)), m(oa, this, t), m(sa, this, n);
	}
	async counts(e, t = h) {
		let n = rt(e, t), r = [];
		for (let e of this.groups(n)) r.push(await f(w, this, la).call(this, `videos/likes?${ct(e)}`));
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
		return f(w, this, la).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return rt([e], h), f(w, this, la).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r
		});
	}
	async trending(e = {}) {
		return hi(e, await f(w, this, la).call(this, "videos/trending", {
			...e,
			of: pi(e)
		}, p(sa, this)));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await f(w, this, la).call(this, `totals?${ct(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ra(n)
		};
	}
	stream(e, t = "videos/likes") {
		return f(w, this, ua).call(this, `${t}/stream?${ct(e)}&heartbeat=1`);
	}
	trendingStream(e) {
		let { window: t, limit: n, tz: r, from: i, to: a, prefix: o } = e;
		return f(w, this, ua).call(this, "videos/trending/stream", {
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
async function la(e, t, n) {
	let r = {
		...i(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(gi)
	}, a = await fetch(f(w, this, ua).call(this, e, t), r);
	if (a.ok) return a.json();
	let o = await a.json().catch(() => ({}));
	throw Error(`like counter: ${o.detail ?? `the gateway answered ${a.status}`}`, { cause: a });
}
function ua(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, ia(t)]]);
	return `${p(aa, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var da = 1e3, fa = /* @__PURE__ */ new WeakMap(), pa = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), ma = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), ha = class {
	constructor(e) {
		_(this, D), d(this, fa, void 0), d(this, pa, /* @__PURE__ */ new Set()), d(this, T, new or({
			wanted: () => p(pa, this).size > 0,
			begin: () => f(D, this, ga).call(this),
			end: () => f(D, this, _a).call(this),
			url: () => p(fa, this).url,
			events: {
				feed_state: ({ stale: e }) => f(D, this, no).call(this, e),
				trending: (e) => f(D, this, to).call(this, e)
			},
			silent: () => f(D, this, no).call(this, !0),
			poll: () => void f(D, this, eo).call(this),
			lowPriority: !0
		})), d(this, ma, new _e()), d(this, E, void 0), m(fa, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return p(E, this) && t(p(E, this)), p(pa, this).add(t), p(T, this).update(), () => {
			p(pa, this).delete(t), p(T, this).update();
		};
	}
};
function ga() {
	p(T, this).opened || p(T, this).pollLater(p(T, this).open() ? da : 0);
}
function _a() {
	p(pa, this).size === 0 && m(E, this, void 0);
}
async function eo() {
	if (p(T, this).works && p(E, this) || p(ma, this).waits) return;
	let e = p(E, this);
	try {
		let t = await p(fa, this).request();
		p(ma, this).worked(), p(T, this).opened && (!p(T, this).works || p(E, this) === e) && f(D, this, ro).call(this, t);
	} catch (e) {
		p(ma, this).failed(e);
		let { cause: t, message: n } = e;
		(e instanceof RangeError || t?.status === 400) && ns("error", n), p(T, this).works || f(D, this, no).call(this, !0);
	}
}
function to(e) {
	mi(p(fa, this).query, e) && f(D, this, ro).call(this, hi(p(fa, this).query, e));
}
function no(e) {
	p(E, this) && f(D, this, ro).call(this, {
		...p(E, this),
		stale: e
	});
}
function ro({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(p(E, this))) {
		m(E, this, r);
		for (let e of [...p(pa, this)]) e(r);
	}
}
// client/src/windows.ts
var io = {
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
}, ao = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), oo = /* @__PURE__ */ new WeakMap(), so = /* @__PURE__ */ new WeakMap(), co = class extends ti {
	constructor(...e) {
		super(...e), d(this, oo, -1e400), d(this, so, void 0);
	}
	fresh(e, t) {
		!e && t && m(oo, this, Math.max(p(oo, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + p(oo, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (p(so, this) ?? m(so, this, setTimeout(() => {
			m(so, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(p(so, this)), m(so, this, void 0);
	}
}, 
// client/src/index.ts
lo = (e) => console.error(e), uo = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), fo = /* @__PURE__ */ new WeakMap(), po = /* @__PURE__ */ new WeakMap(), mo = /* @__PURE__ */ new WeakMap(), ho = /* @__PURE__ */ new WeakMap(), go = /* @__PURE__ */ new WeakSet(), _o = class extends ca {
	constructor(...e) {
		super(...e), _(this, go), d(this, fo, new co({
			counts: (e, t) => f(go, this, es).call(this, e, t),
			cachedFor: 0,
			events: io,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), d(this, po, new ti({
			counts: (e, t, n) => f(go, this, ts).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...io,
				totals: uo
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => p(mo, this) ? this.stream(e, "totals") : this.stream(e)
		})), d(this, mo, !0), d(this, ho, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = lo) {
		return p(fo, this).follow(e, t, n);
	}
	followTotals(e, t, n = lo, { live: r = !0 } = {}) {
		return p(po, this).follow(e, t, n, r);
	}
	refresh(e) {
		return p(po, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [p(fo, this), p(po, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = p(ho, this).get(n) ?? new ha(i);
		return p(ho, this).set(n, a), a.follow(t);
	}
};
async function es(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ao)
	};
}
async function ts(e, t, n) {
	try {
		if (p(mo, this)) return uo(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await f(go, this, es).call(this, e, t);
	return m(mo, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, rs = n[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function is(e) {
	let t = ta(e), n = rs.get(t) ?? new _o(t);
	return rs.set(t, n), n;
}
// client/src/no-gateway.ts
var as = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), os = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
ss, cs = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", ls = ({ cause: e, name: t }) => e instanceof Response ? as(e.status) : t !== "Error", us = /* @__PURE__ */ new WeakMap(), ds = /* @__PURE__ */ new WeakMap(), fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakMap(), hs = /* @__PURE__ */ new WeakSet(), r = class extends gs {
	constructor(...e) {
		super(...e), _(this, hs), d(this, us, void 0), d(this, ds, {}), d(this, fs, {}), d(this, ps, void 0), d(this, ms, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(ms, this, e), u(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		u(this, "gateway", e);
	}
	connectedCallback() {
		ee(this, ["video", "gateway"]), this.shadowRoot || a(this, cs, l(), c("span", "count"), document.createElement("i")), f(hs, this, _s).call(this);
	}
	disconnectedCallback() {
		p(us, this)?.call(this), m(us, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && m(ps, this, ie(n)), p(us, this) && (e === "video" || e === "gateway" || e === "live" ? f(hs, this, _s).call(this) : n !== t && f(hs, this, ec).call(this, p(fs, this)));
	}
};
function _s() {
	p(us, this)?.call(this);
	let e = te(this, p(ms, this)), t = ta(this.gateway ?? ss.gatewayOf(this)), n = is(t), r = p(ds, this);
	m(ds, this, {
		id: e,
		counter: n
	}), r.id !== void 0 && e !== r.id && m(ps, this, void 0), f(hs, this, ec).call(this, e === r.id && n === r.counter ? p(fs, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => f(hs, this, ec).call(this, e), (e) => {
		f(hs, this, ec).call(this, {
			...p(fs, this),
			stale: (p(fs, this).total ?? p(ps, this)) !== void 0,
			error: e
		}), ue(this, e, ls(e) ? os(t) : void 0);
	}, { live: !re(this, "live") }), a = e === void 0 ? void 0 : le(this, () => n.prefer(e));
	m(us, this, () => {
		i(), a?.();
	});
}
function ec(e) {
	let { total: t = p(ps, this), stale: n, error: r } = m(fs, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = oe(this, t), a.textContent = t === void 0 ? "" : ` ${f(hs, this, tc).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), u(this, "error", r?.message);
}
function tc(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ae(this)).select(e)}`) ?? t;
}
ss = r, v(r, "observedAttributes", [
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
var nc = 6e4, rc = 5e3, ic = {
	first: 500,
	last: 3e4
}, ac = 6e4, oc = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakMap(), fc = /* @__PURE__ */ new WeakMap(), pc = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), mc = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), hc = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakSet(), gc = class e {
	constructor(e) {
		_(this, L), d(this, oc, void 0), d(this, O, void 0), d(this, k, void 0), d(this, A, 0), d(this, j, "idle"), d(this, sc, void 0), d(this, M, void 0), d(this, cc, void 0), d(this, lc, void 0), d(this, N, []), d(this, uc, 0), d(this, dc, 0), d(this, fc, !1), d(this, pc, 0), d(this, P, 0), d(this, mc, 0), d(this, F, []), d(this, I, void 0), d(this, hc, void 0), m(oc, this, e);
	}
	get liked() {
		return p(j, this) === "await" ? p(sc, this).liked : p(j, this) === "write" ? p(k, this).liked : p(O, this);
	}
	get pending() {
		return p(j, this) !== "idle";
	}
	get unsent() {
		return p(j, this) === "write" && p(k, this).until ? p(k, this) : void 0;
	}
	get trace() {
		return {
			at: p(A, this),
			liked: this.liked,
			receipts: p(N, this),
			unanswered: p(j, this) === "write" || p(j, this) === "await"
		};
	}
	get watch() {
		let e = p(j, this) !== "write" && p(k, this)?.until;
		return {
			at: p(A, this),
			click: e ? p(k, this) : void 0,
			lost: p(F, this)
		};
	}
	get delayed() {
		return p(j, this) === "write" && p(fc, this);
	}
	get clickError() {
		return p(I, this);
	}
	get readError() {
		return p(hc, this);
	}
	get due() {
		return p(M, this) ? 1e400 : p(j, this) === "await" ? Math.max(p(pc, this), p(sc, this).until) : p(j, this) === "write" ? p(uc, this) : p(pc, this);
	}
	busy(e) {
		return this.pending || p(F, this).some(({ until: t }) => e < t + rc);
	}
	assume(e) {
		p(O, this) ?? m(O, this, e);
	}
	press(e, t, n) {
		f(L, this, el).call(this, {
			liked: e,
			at: Math.max(t, p(A, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		f(L, this, _c).call(this, e.at) && (n && f(L, this, nl).call(this, {
			...e,
			until: t + nc
		}), f(L, this, el).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && p(j, this) !== "write" && f(L, this, _c).call(this, e)) {
			if (m(A, this, e), m(k, this, void 0), m(I, this, void 0), m(N, this, [.../* @__PURE__ */ new Set([...p(N, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				m(j, this, "await"), m(sc, this, {
					liked: t,
					at: e,
					until: n + rc
				}), f(L, this, nl).call(this, {
					liked: t,
					at: e,
					until: n + nc
				});
			} else m(O, this, t), m(j, this, p(N, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) f(L, this, nl).call(this, e);
		p(j, this) === "write" || e < p(A, this) || (e > p(A, this) && m(k, this, void 0), !t || e === p(A, this) && p(I, this) || (m(A, this, e), p(k, this) ?? m(k, this, t)));
	}
	leave(e, t = !1) {
		if (p(j, this) !== "write") return;
		let n = p(k, this);
		if (t && p(M, this)?.click === n) return;
		p(M, this) && f(L, this, nl).call(this, {
			...p(M, this).click,
			until: e + nc
		});
		let r = p(F, this).some(({ liked: e }) => e !== n.liked), i = p(P, this) === 0 && e >= p(dc, this);
		if (p(cc, this)?.liked !== n.liked && (r || i)) return f(L, this, nl).call(this, {
			...n,
			until: e + nc
		}), m(cc, this, n), n;
	}
	restored(t) {
		if (p(j, this) === "write" && !t) return this;
		let n = new e(p(oc, this));
		return m(O, n, this.liked), m(N, n, p(N, this)), this.pending && m(j, n, "verify"), n;
	}
	hurry() {
		m(uc, this, p(dc, this));
	}
	letGo() {
		p(k, this) && m(k, this, {
			liked: p(k, this).liked,
			at: p(k, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		m(lc, this, void 0), m(pc, this, 0), t && p(N, this).push(t), n && f(L, this, nl).call(this, n), e && (p(M, this) && p(M, this).click.liked !== e.liked && (p(M, this).crossed = !0), e.at > p(A, this) || e.at === p(A, this) && (e.liked || !p(k, this)?.liked) ? (m(A, this, e.at), m(k, this, e), m(O, this, e.liked), m(I, this, void 0), m(P, this, 0), p(M, this) || m(j, this, "idle")) : p(k, this) && p(k, this).liked !== e.liked && f(L, this, il).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return p(j, this) === "write" ? (m(P, this, (t = p(P, this), ++t)), m(cc, this, p(k, this)), m(M, this, {
			click: p(k, this),
			covers: p(N, this).length,
			crossed: !1
		}), { write: p(k, this) }) : (m(pc, this, 1e400), m(lc, this, { after: p(N, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = p(M, this), a = n.liked === p(k, this).liked;
		if (m(M, this, void 0), m(cc, this, void 0), m(pc, this, m(mc, this, 0)), m(fc, this, typeof e != "string"), typeof e == "string") return p(N, this).splice(0, r, e), m(O, this, n.liked), a && !i && m(j, this, "verify"), {
			click: a ? p(k, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (p(k, this).until ?? 0), c = a && !s && (o > ac || p(P, this) >= 5);
		return (s || o <= ac) && (m(dc, this, t + o), m(uc, this, t + (c ? o : f(L, this, al).call(this, p(P, this), o)))), c && (m(fc, this, !1), m(j, this, "idle"), m(k, this, void 0), m(I, this, e)), o < 1e400 && e.status !== 429 ? { lost: f(L, this, nl).call(this, {
			...n,
			until: t + nc
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === p(lc, this) && (m(lc, this, void 0), m(hc, this, t instanceof C ? t : void 0), t instanceof C ? f(L, this, rl).call(this, t.retryAfter, r) : t.stale && !e.after ? (p(O, this) ?? m(O, this, t.liked), f(L, this, rl).call(this, 0, r)) : (m(mc, this, 0), p(N, this).shift(), t.abandoned && p(N, this).length === 0 && t.liked !== p(O, this) && m(I, this, new C("failed", "the click could not be confirmed")), p(N, this).length === 0 ? f(L, this, tl).call(this, t.liked, n, r) : m(pc, this, 0)), !0);
	}
};
function _c(e) {
	return e > p(A, this) || e === p(A, this) && p(j, this) === "await";
}
function el(e) {
	m(A, this, e.at), m(k, this, e), m(P, this, 0), this.hurry(), f(L, this, il).call(this);
}
function tl(e, t, n) {
	let r = p(k, this)?.liked === !e;
	m(O, this, e);
	let i = p(F, this).some((n) => n.liked === e && n.at <= p(A, this) && t < n.until + 6e4);
	if (m(F, this, p(F, this).filter(({ until: e }) => t < e)), r && i && (p(P, this) < 5 || n < (p(k, this).until ?? 0))) return m(uc, this, Math.max(p(uc, this), n + f(L, this, al).call(this, p(P, this), 0))), f(L, this, il).call(this);
	r && !e && this.pending && m(I, this, new C("refused", "the like was not counted; the viewer may be at a limit")), r || m(P, this, 0), p(F, this).some((t) => t.liked !== e) && m(pc, this, n + rc), m(j, this, "idle");
}
function nl(e) {
	return p(F, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || m(F, this, [...p(F, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function rl(e, t) {
	var n;
	(m(mc, this, (n = p(mc, this), ++n)) >= 5 || e === void 0) && m(j, this, "idle"), e !== void 0 && m(pc, this, t + f(L, this, al).call(this, p(mc, this), Math.min(e, ac)));
}
function il() {
	m(j, this, "write"), m(lc, this, m(I, this, void 0));
}
function al(e, t) {
	return Math.max(t, Math.min(ic.first * 2 ** (e - 1), ic.last)) * (1 + p(oc, this).call(this) / 2);
}
// client/src/count.ts
var ol = 1e4, sl = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakSet(), dl = class {
	constructor() {
		_(this, ul), d(this, sl, void 0), d(this, R, void 0), d(this, z, void 0), d(this, cl, !1), d(this, ll, void 0);
	}
	get held() {
		return p(z, this) === void 0 ? void 0 : {
			others: p(R, this),
			until: p(z, this)
		};
	}
	get due() {
		return p(z, this) ?? 1e400;
	}
	hold(e) {
		p(R, this) ?? m(R, this, f(ul, this, fl).call(this, e) ?? p(ll, this)?.others), m(z, this, 1e400);
	}
	mark(e) {
		p(ll, this) ?? m(ll, this, { others: p(R, this) ?? f(ul, this, fl).call(this, e) });
	}
	checked(e) {
		e && p(ll, this) && this.hold(void 0), m(ll, this, void 0);
	}
	resume({ others: e, until: t }) {
		p(R, this) ?? m(R, this, p(ll, this)?.others), m(z, this, Math.max(p(z, this) ?? 0, t)), e !== void 0 && (m(R, this, Math.max(p(R, this) ?? e, e)), m(cl, this, !0));
	}
	release() {
		m(R, this, m(z, this, void 0)), m(cl, this, !1);
	}
	update(e, t, n) {
		m(sl, this, e), p(z, this) !== void 0 && m(z, this, t ? 1e400 : Math.min(p(z, this), n + ol)), p(R, this) !== void 0 && e !== void 0 && (m(R, this, Math.max(p(R, this), e - 1)), p(cl, this) || m(R, this, Math.min(p(R, this), e)));
	}
	agrees(e) {
		return p(R, this) !== void 0 && e !== void 0 && this.shown(e) === p(sl, this);
	}
	shown(e) {
		if (p(sl, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, p(R, this) === void 0 || e === void 0 ? p(sl, this) : p(R, this) + t);
	}
};
function fl(e) {
	return p(sl, this) === void 0 || e === void 0 ? void 0 : p(sl, this) - Number(e);
}
// client/src/json.ts
function pl(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var ml = /* @__PURE__ */ new WeakMap(), hl = class {
	constructor(e, t) {
		d(this, ml, void 0), m(ml, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return gl((t) => JSON.parse(t.getItem(p(ml, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = p(ml, this) + e;
		return !!gl((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, pl(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (gl((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(p(ml, this))).map((e) => e.slice(p(ml, this).length));
	}
}, gl = (e) => i(() => g && e(localStorage)), _l = 36e5, eu = /* @__PURE__ */ new WeakMap(), tu = class {
	constructor(e, t) {
		d(this, eu, void 0), m(eu, this, new hl(e, "count")), this.prune(t - _l);
	}
	ids() {
		return p(eu, this).names();
	}
	get(e) {
		return p(eu, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? p(eu, this).set(e, n) : a && p(eu, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		p(eu, this).sift(({ until: t }) => e < t);
	}
}, nu = 1e4, ru = /* @__PURE__ */ new WeakMap(), iu = /* @__PURE__ */ new WeakSet(), au = class {
	constructor(e) {
		_(this, iu), d(this, ru, void 0), m(ru, this, new hl(e, "click"));
	}
	put(e) {
		return f(iu, this, ou).call(this, e) || p(ru, this).set(uu(e), e);
	}
	remove(e) {
		f(iu, this, ou).call(this, e) || p(ru, this).set(uu(e));
	}
	all(e) {
		return p(ru, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + nu));
	}
};
function ou(e) {
	return (p(ru, this).get(uu(e))?.click?.at ?? 0) > e.click.at;
}
var su = /* @__PURE__ */ new WeakMap(), cu = class {
	constructor(e) {
		d(this, su, void 0), m(su, this, new hl(e, "watch"));
	}
	get(e, t) {
		let n = p(su, this).get(uu(e));
		return n && lu(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		p(su, this).set(uu(e), lu(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		p(su, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return p(su, this).sift((t) => lu(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, lu = (e, t) => !!i(() => e.lost.some(({ until: e }) => t < e)), uu = ({ who: e, id: t }) => pl([e, t]);
// client/src/token.ts
function du(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var fu = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function pu(e) {
	let t = du(e);
	if (!t) throw new C("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? pl(Object.entries(t).filter(([e]) => !fu.has(e))));
}
var mu = 864e5, 
// client/src/guest.ts
hu = "\0guest", gu = 864e5, _u = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), ed = /* @__PURE__ */ new WeakMap(), td = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakSet(), nd = class {
	constructor(e) {
		_(this, V), d(this, _u, void 0), d(this, B, void 0), d(this, ed, void 0), d(this, td, !1), m(_u, this, e), m(B, this, new hl(e.gateway, "guest"));
	}
	get exists() {
		return !!(od.call(f(V, this)) ?? f(V, this, H).call(this));
	}
	get possible() {
		return this.exists || p(B, this).set("probe", "0".repeat(64)) && p(B, this).set("probe");
	}
	async request(e, t, n) {
		let r = f(V, this, H).call(this);
		try {
			if (r) return await f(V, this, ad).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(od.call(f(V, this)) ?? n)) throw e;
		}
		if (!od.call(f(V, this)) && !p(B, this).set("secret", sd())) throw new C("failed", "the browser's storage is full");
		(n || !p(ed, this)) && m(ed, this, f(V, this, id).call(this, n).finally(() => m(ed, this, void 0)));
		let { token: i, receipt: a } = await p(ed, this);
		return n && a ? { receipt: a } : f(V, this, ad).call(this, "pass", i, e, t);
	}
	fetchToken() {
		p(td, this) || !od.call(f(V, this)) || f(V, this, H).call(this) || (m(td, this, !0), f(V, this, id).call(this).catch(() => void 0));
	}
	async renew() {
		let e = f(V, this, H).call(this);
		e && Date.now() >= e.since + gu && await f(V, this, id).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...p(B, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await f(V, this, rd).call(this, t, e).catch((e) => e.status === 401 || h(e));
	}
};
async function rd(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = f(V, this, H).call(this, e) ?? h(new C("failed", "another tab has moved the guest", 0));
		return f(V, this, ad).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(f(V, this, H).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : h(e));
		if (a.length === 0 && s) throw new C("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", na(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), p(B, this).set(e), e === "pass" && p(B, this).set("secret"));
}
async function id(e, t) {
	let [n, r] = [od.call(f(V, this)), f(V, this, H).call(this)], i = await p(_u, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [f(V, this, H).call(this), pu(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && pu(a.token) === o;
	return (!a || s || p(B, this).set(`former ${pu(a.token)}`, a)) && (p(B, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), p(B, this).set(`former ${o}`)), i;
}
async function ad(e, t, n, r) {
	let i = await p(_u, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [f(V, this, H).call(this, e), i];
	return o && a && pu(a.token) === pu(t) && p(B, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function od() {
	return p(B, this).get("secret");
}
function H(e = "pass") {
	return p(B, this).get(e);
}
var sd = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
cd = 36e5, ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), dd = class {
	constructor(e) {
		v(this, "receipt", void 0), d(this, ld, void 0), d(this, ud, /* @__PURE__ */ new Map()), m(ld, this, e);
	}
	forget() {
		this.receipt = void 0, p(ud, this).clear();
	}
	abandoned(e, t) {
		return t - (p(ud, this).get(e) ?? t) >= cd;
	}
	async write(e, t) {
		let { receipt: n } = await p(ld, this).request(e, t ? na(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new C("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return p(ud, this).set(e, Date.now()), this.receipt = e;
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
		if (!t) return p(ld, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await p(ld, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return p(ud, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (p(ud, this).get(t) ?? -1e400) < cd) throw new C("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
fd = /* @__PURE__ */ new WeakMap(), pd = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), hd = /* @__PURE__ */ new WeakMap(), gd = /* @__PURE__ */ new WeakSet(), _d = class {
	constructor(e = "", t) {
		_(this, gd), v(this, "gateway", void 0), d(this, fd, void 0), d(this, pd, void 0), d(this, md, void 0), d(this, hd, void 0), this.gateway = ta(e), m(fd, this, t);
	}
	prepare() {
		p(fd, this) === void 0 && f(gd, this, ef).call(this).catch(() => void 0);
	}
	expire() {
		m(md, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await f(gd, this, ef).call(this).catch((e) => p(hd, this) ?? h(e))).guests;
		p(pd, this) ?? m(pd, this, ea(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await p(pd, this).catch(() => f(gd, this, ef).call(this));
		return !!(p(hd, this) ?? m(hd, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return ea(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = p(fd, this) ?? (p(hd, this) ?? await f(gd, this, ef).call(this)).api;
		return ea(ta(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (p(fd, this) !== void 0) throw e;
			this.expire();
			let t = f(gd, this, ef).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new C("failed", "the API has moved", 0) : e;
		});
	}
};
function ef() {
	return p(md, this) ?? m(md, this, ea(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => m(hd, this, e), (e) => (this.expire(), h(e))));
}
// client/src/session.ts
var tf = 1e4, nf = /* @__PURE__ */ new WeakMap(), rf = /* @__PURE__ */ new WeakMap(), af = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), of = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), sf = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), lf = /* @__PURE__ */ new WeakMap(), uf = /* @__PURE__ */ new WeakMap(), df = /* @__PURE__ */ new WeakMap(), ff = /* @__PURE__ */ new WeakSet(), pf = class {
	constructor(e, t, n) {
		_(this, ff), v(this, "gateway", void 0), v(this, "who", void 0), d(this, nf, void 0), d(this, rf, void 0), d(this, af, void 0), d(this, U, void 0), d(this, of, void 0), d(this, W, void 0), d(this, sf, void 0), d(this, cf, !1), d(this, lf, !0), d(this, uf, !1), d(this, df, 0), m(of, this, new _d(e.gateway, e.api)), this.gateway = p(of, this).gateway, m(nf, this, e), m(rf, this, t), m(af, this, n), m(U, this, new nd(p(of, this)));
	}
	async insist() {
		if (m(lf, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		p(of, this).expire(), m(W, this, void 0), clearTimeout(p(sf, this));
	}
	reset() {
		this.expire(), f(ff, this, gf).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = p(W, this) ?? m(W, this, f(ff, this, hf).call(this, f(ff, this, mf).call(this))), t = await e.catch((e) => new C("failed", `no token: ${String(e)}`, 0));
			if (e === p(W, this) || p(W, this) === void 0 && t instanceof C) {
				if (t instanceof C) throw this.expire(), t;
				return f(ff, this, gf).call(this, p(nf, this).name ?? (t === "\0guest" ? "\0guest" : t ? pu(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = p(df, this), i = () => {
			if (this.who === null || r !== p(df, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [p(W, this), this.who === hu];
			if (i(), s && !p(U, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			p(af, this).call(this) && p(of, this).prepare();
			let c = `/viewers/${encodeURIComponent(p(nf, this).name ?? "me")}`, l = await (s ? p(U, this).request(e, t, n) : p(of, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof C)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === p(W, this) && (m(cf, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && p(U, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === hu;
		t && await p(U, this).renew().catch(() => void 0), await p(U, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new C("failed", "the viewer has changed");
		let e = new C("signed-out", "nobody is signed in");
		if (p(nf, this).token) return e;
		let t = p(U, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = p(uf, this) ? os(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function mf() {
	let e = p(cf, this);
	m(cf, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, gi, "the function did not answer in time");
		(async () => p(nf, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || p(nf, this).name !== void 0 || !p(U, this).possible) return t;
	let { exists: n } = p(U, this);
	return m(uf, this, !1), await p(of, this).guests(p(lf, this) && !n).catch((e) => (m(uf, this, as(e.status)), p(uf, this) && !p(nf, this).token && ns("warn", os(this.gateway)), n || e.status !== 404 && h(e))) ? hu : t;
}
function hf(e) {
	let t = () => {
		if (g?.hidden || !p(af, this).call(this)) return this.expire();
		let t = f(ff, this, mf).call(this);
		t.then(() => {
			e === p(W, this) && (m(W, this, f(ff, this, hf).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(tf));
	}, n = (n) => {
		g && e === p(W, this) && m(sf, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = du(e) ?? {};
		if (typeof n != "number") return mu;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(mu, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function gf(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && m(df, this, (t = p(df, this), ++t)), this.who = e, p(rf, this).call(this, n);
}
// client/src/video.ts
var _f = 36e5, ep = (e) => ({
	id: e,
	choice: new gc(Math.random),
	count: new dl(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), tp = ({ count: e, followers: t }) => !g?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, np = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function rp(e, t, n) {
	let { choice: r, count: i } = e;
	np(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function ip(e, t, n) {
	e.count.release(), e.since = n, ap(e, t, void 0, n);
}
function ap(e, t, n, r) {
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
function op({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function sp(e, t, n, r) {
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
var cp = 20, lp = 200, up = 5e3, dp = 6e5, G = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), fp = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), pp = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), mp = /* @__PURE__ */ new WeakMap(), hp = /* @__PURE__ */ new WeakMap(), gp = /* @__PURE__ */ new WeakMap(), _p = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), em = class {
	constructor(e = {}) {
		_(this, X), v(this, "counter", void 0), d(this, G, void 0), d(this, K, void 0), d(this, q, void 0), d(this, fp, void 0), d(this, J, void 0), d(this, pp, void 0), d(this, Y, /* @__PURE__ */ new Map()), d(this, mp, !1), d(this, hp, void 0), d(this, gp, void 0), d(this, _p, 1e400), m(G, this, new pf(e, (e) => f(X, this, lm).call(this, e), () => p(Y, this).size > 0)), m(K, this, new dd(p(G, this))), m(q, this, !!e.token || e.name !== void 0), m(fp, this, new au(p(G, this).gateway)), m(J, this, new tu(p(G, this).gateway, Date.now())), m(pp, this, new cu(p(G, this).gateway)), this.counter = e.counter ?? is(p(G, this).gateway), (p(fp, this).all(Date.now()).length !== 0 || p(pp, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			p(q, this) && f(X, this, um).call(this, void 0), f(X, this, cm).call(this);
		});
	}
	like(e) {
		return f(X, this, nm).call(this, e, !0);
	}
	unlike(e) {
		return f(X, this, nm).call(this, e, !1);
	}
	toggle(e) {
		return f(X, this, nm).call(this, e, !p(Y, this).get(String(e))?.choice.liked, Date.now() + _f);
	}
	async check(e) {
		let t = [];
		for (let n of ot(rt(e, h), lp)) t.push(...(await p(K, this).check(n, tm.call(f(X, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return p(K, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, tm.call(f(X, this)));
	}
	async erase() {
		let { who: e } = p(G, this);
		for (let e of p(Y, this).values()) e.choice.letGo(), f(X, this, Z).call(this, e);
		if (await Promise.all([...p(Y, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== p(G, this).who) throw p(G, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await p(K, this).write("DELETE")
		};
		p(J, this).prune(Date.now());
		for (let e of p(J, this).ids()) f(X, this, rm).call(this, e);
		f(X, this, dm).call(this), f(X, this, pm).call(this, void 0, t), f(X, this, mm).call(this, void 0, t);
	}
	reset() {
		p(G, this).reset(), f(X, this, cm).call(this);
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
		let [o, s] = [f(X, this, rm).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), f(X, this, Z).call(this, o);
		};
		o.followers.add(s), p(q, this) && p(G, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return f(X, this, Z).call(this, o), () => {
			l(), o.followers.delete(s), f(X, this, hm).call(this, Date.now() + cp);
		};
	}
};
function tm() {
	return p(K, this).receipt ?? p(J, this).receipt(Date.now());
}
async function nm(e, t, n) {
	let r = rt([e], h)[0];
	p(G, this).who === null && await p(G, this).insist();
	let { choice: i, count: a, waiters: o } = f(X, this, rm).call(this, r);
	i.unsent && !t && p(G, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	f(X, this, _m).call(this);
	let c = await s;
	return c instanceof C ? h(c) : c;
}
function rm(e) {
	g && !p(mp, this) && f(X, this, am).call(this, g);
	let t = p(Y, this).get(e);
	return t || (t = ep(e), p(Y, this).set(e, t), f(X, this, im).call(this, t)), t;
}
function im(e) {
	let { who: t } = p(G, this), n = t === void 0 && !p(q, this) && p(J, this).get(e.id)?.who === "\0guest";
	{
		let r = p(J, this), i = n ? hu : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && p(pp, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function am(e) {
	m(mp, this, !0);
	let t = () => i(() => {
		m(hp, this, new BroadcastChannel(`like-button ${p(G, this).gateway}`)), p(hp, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === p(G, this).who) return n && f(X, this, mm).call(this, t, n);
			n || f(X, this, cm).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of p(Y, this).values()) t.mark(e.liked);
		if (e.hidden) return f(X, this, om).call(this, !0);
		p(G, this).expire();
		for (let e of p(Y, this).values()) e.choice.hurry(), f(X, this, im).call(this, e);
		f(X, this, mm).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		f(X, this, om).call(this), p(hp, this)?.close(), m(hp, this, void 0), f(X, this, gm).call(this);
		for (let e of p(Y, this).values()) op(e, p(J, this), Date.now());
		for (let { unsent: e } of p(Y, this).values()) e && !e.who && p(fp, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (p(hp, this) || t(), n(), f(X, this, sm).call(this));
	});
}
function om(e = !1) {
	let { who: t } = p(G, this);
	if (t) for (let [n, r] of p(Y, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(K, this).write(i.liked ? "PUT" : "DELETE", n).catch(() => void 0), sp(r, p(pp, this), t, Date.now());
		for (let e of r.choice.watch.lost) f(X, this, pm).call(this, n, { lost: e });
	}
}
function sm() {
	for (let e of p(Y, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, f(X, this, im).call(this, e), f(X, this, Z).call(this, e);
	let { who: e } = p(G, this);
	e && f(X, this, um).call(this, e), f(X, this, dm).call(this), p(G, this).identify().then(() => p(q, this) && p(G, this).who && f(X, this, um).call(this, void 0), () => void 0);
}
function cm() {
	p(G, this).expire(), p(G, this).identify().catch(() => void 0);
}
function lm(e) {
	let { who: t } = p(G, this);
	if (t !== void 0 && f(X, this, pm).call(this), e) {
		p(K, this).forget();
		for (let e of p(Y, this).values()) {
			for (let t of e.waiters.splice(0)) t(p(G, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new gc(Math.random), !p(q, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new dl(), np(e) || e.count.mark(void 0);
		}
	}
	for (let e of p(Y, this).values()) f(X, this, im).call(this, e), f(X, this, Z).call(this, e);
	t && (p(q, this) && f(X, this, um).call(this, void 0), f(X, this, um).call(this, t), f(X, this, dm).call(this), t !== "\0guest" && p(pp, this).forget(hu), f(X, this, fm).call(this, t));
}
function um(e) {
	let t = Date.now();
	for (let n of p(fp, this).all(t).filter(({ who: t }) => t === e)) {
		let e = f(X, this, rm).call(this, n.id);
		n.who !== p(G, this).who && p(fp, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === p(G, this).who), f(X, this, Z).call(this, e);
	}
}
function dm() {
	for (let { who: e, id: t } of p(pp, this).contested(Date.now())) e === p(G, this).who && f(X, this, Z).call(this, f(X, this, rm).call(this, t));
}
async function fm(e, t = up) {
	let n = await p(G, this).adoptGuest(async (t) => {
		if (e !== p(G, this).who) throw p(G, this).gone();
		let n = await p(K, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : h(e));
		if (!n) return !1;
		f(X, this, pm).call(this, t, { receipt: n }), f(X, this, mm).call(this, t, { receipt: n });
		let { liked: r } = await p(K, this).check([t], n);
		return r.includes(t) || h(new C("refused", "the viewer may be at a limit", dp));
	}).catch((e) => e);
	e === p(G, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && f(X, this, um).call(this, hu) : setTimeout(() => void f(X, this, fm).call(this, e, Math.min(2 * t, dp)), Math.max(n.retryAfter, t)));
}
function pm(e, t) {
	p(hp, this)?.postMessage({
		who: p(G, this).who,
		id: e,
		news: t
	});
}
function mm(e, t) {
	t.receipt && p(K, this).keep(t.receipt);
	for (let [n, r] of p(Y, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? rp(r, p(J, this), p(G, this).who) : i && r.count.hold(void 0), r.choice.hear(t), f(X, this, Z).call(this, r);
	}
}
function Z(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		p(G, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), ap(e, p(J, this), r, i), r && sp(e, p(pp, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, p(fp, this), p(q, this) ? r ?? void 0 : hu), f(X, this, hm).call(this, Math.max(i + cp, Math.min(t.due, tp(e)))), function(e, t) {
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
function hm(e) {
	e >= p(_p, this) || (f(X, this, gm).call(this), m(_p, this, e), m(gp, this, setTimeout(() => f(X, this, _m).call(this), e - Date.now())));
}
function gm() {
	clearTimeout(p(gp, this)), m(_p, this, 1e400);
}
function _m() {
	f(X, this, gm).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of p(Y, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			p(Y, this).delete(n);
			continue;
		}
		e >= tp(r) && f(X, this, eh).call(this, r);
		let o = i.next(e);
		o && "write" in o ? p(K, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && f(X, this, pm).call(this, n, t), g && i.delayed && i.unsent && ns("warn", e.message), f(X, this, Z).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), f(X, this, Z).call(this, r);
	}
	for (let [e, n] of t) for (let t of ot([...n.keys()], lp)) f(X, this, th).call(this, t, n, e);
}
async function eh(e) {
	let { id: t, choice: n, count: r } = e;
	if (np(e) && r.agrees(n.liked)) return ip(e, p(J, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [p(K, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === p(K, this).receipt;
	o && s && ip(e, p(J, this), Date.now()), f(X, this, Z).call(this, e);
}
async function th(e, t, n) {
	let r = Date.now(), i = await p(K, this).check(e, n).catch((e) => e), a = !!n && p(K, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof C ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = p(Y, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), f(X, this, Z).call(this, o), c.held?.others === void 0 && tp(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var nh = globalThis, rh = nh[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function ih(e) {
	let t = ta(i(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = rh.get(t) ?? new em({ gateway: t });
	return rh.set(t, n), n;
}
var ah = 1e4, oh = 4, sh = /* @__PURE__ */ new WeakMap(), ch = /* @__PURE__ */ new WeakMap(), lh = /* @__PURE__ */ new WeakMap(), uh = /* @__PURE__ */ new WeakMap(), dh = /* @__PURE__ */ new WeakSet(), fh = class {
	constructor(e) {
		_(this, dh), v(this, "region", c("div", "status")), d(this, sh, c("span", "message")), d(this, ch, void 0), d(this, lh, void 0), d(this, uh, 0), m(ch, this, e), this.region.setAttribute("role", "status"), this.region.append(p(sh, this));
	}
	say(e) {
		if (clearTimeout(p(lh, this)), p(uh, this) && cancelAnimationFrame(p(uh, this)), p(sh, this).textContent = "", !e) return p(sh, this).removeAttribute("popover");
		m(lh, this, setTimeout(() => this.say(""), ah)), "showPopover" in p(sh, this) && getComputedStyle(p(sh, this)).position === "fixed" && f(dh, this, ph).call(this), p(sh, this).textContent = e;
	}
};
function ph() {
	let e = p(sh, this);
	if (m(uh, this, requestAnimationFrame(() => f(dh, this, ph).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = p(ch, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - oh);
	e.style.setProperty("--x", `${Math.max(oh, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var mh = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", hh = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, gh = /* @__PURE__ */ new Set(), _h, eg = /* @__PURE__ */ new WeakMap(), tg = /* @__PURE__ */ new WeakMap(), ng = /* @__PURE__ */ new WeakMap(), rg = /* @__PURE__ */ new WeakMap(), ig = /* @__PURE__ */ new WeakMap(), ag = /* @__PURE__ */ new WeakMap(), og = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakMap(), dg = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), fg = class extends gs {
	constructor(...e) {
		super(...e), _(this, $), d(this, eg, void 0), d(this, tg, void 0), d(this, ng, void 0), d(this, rg, {}), d(this, ig, {}), d(this, ag, !1), d(this, og, {}), d(this, Q, {}), d(this, sg, !1), d(this, cg, !1), d(this, lg, void 0), d(this, ug, void 0), d(this, dg, void 0);
	}
	static get viewer() {
		return _h;
	}
	static set viewer(e) {
		_h = e;
		for (let e of gh) f($, e, gg).call(e);
	}
	get viewer() {
		return p(eg, this) ? p(eg, this) : _h && !((e) => [...rh.values()].includes(e))(_h) || this.gateway === null ? _h : ih(this.gateway);
	}
	set viewer(e) {
		e !== p(eg, this) && (m(eg, this, e), f($, this, gg).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(tg, this, e), u(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		u(this, "gateway", e);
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
			"gateway",
			"viewer",
			"disabled"
		]), p(ng, this) ?? m(ng, this, f($, this, mg).call(this)), gh.add(this), f($, this, _g).call(this);
	}
	disconnectedCallback() {
		gh.delete(this), f($, this, gg).call(this);
	}
	formDisabledCallback() {
		p(ng, this) && (p(ng, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		p(sg, this) || (e === "disabled" && !ne(n) && (this.disabled = !1), e === "pressed" && (p(ig, this).liked = m(ag, this, ne(n))), e === "total" && (p(ig, this).total = ie(n)), f($, this, gg).call(this));
	}
	focus(e) {
		p(ng, this)?.button.focus(e);
	}
};
function pg() {
	return te(this, p(tg, this));
}
function mg() {
	let e = c("button", "button"), t = {
		button: e,
		heart: l(),
		label: c("span", "label"),
		count: c("span", "count"),
		message: new fh(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => f($, this, n_).call(this, e), a(this, mh, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || f($, this, n_).call(this, t);
	}), t;
}
function hg() {
	let { button: e, label: t } = p(ng, this);
	t.textContent = this.getAttribute("label") || "Like", u(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function gg() {
	p(cg, this) || (m(cg, this, !0), queueMicrotask(() => {
		m(cg, this, !1), f($, this, _g).call(this);
	}));
}
function _g() {
	let e = p(ug, this);
	if (p(dg, this)?.call(this), m(ug, this, m(dg, this, void 0)), !gh.has(this)) return e && m(og, this, {
		liked: p(Q, this).liked,
		total: p(Q, this).total
	}), e?.();
	let [t, n, r, i] = [
		pg.call(f($, this)),
		this.viewer,
		p(rg, this),
		e_.call(f($, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? p(ig, this) : {
		...p(og, this),
		...p(ig, this)
	};
	p(ig, this).total !== void 0 && (o.liked ??= p(ag, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && p(Q, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || f($, this, i_).call(this, ""), m(rg, this, {
		id: t,
		viewer: n
	}), m(og, this, o), m(ig, this, {}), f($, this, hg).call(this), this.formDisabledCallback(), f($, this, t_).call(this, s ? p(Q, this) : o), t !== void 0 && n && (m(ug, this, n.follow(t, (e) => f($, this, t_).call(this, e), {
		count: i,
		live: !re(this, "live"),
		initial: o
	})), i && m(dg, this, le(this, () => n.counter.prefer(t)))), e?.();
}
function e_() {
	return !re(this, "count");
}
function t_(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = p(ng, this), te = p(Q, this);
	m(Q, this, e), u(c, "aria-pressed", !!t), u(l, "fill", t ? "currentColor" : "none"), ee.textContent = e_.call(f($, this)) ? oe(this, n) : "", m(sg, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) u(this, e, n ? "" : null);
	u(this, "error", s?.message), this.hasAttribute("tabindex") || (this.tabIndex = 0), m(sg, this, !1);
	let ne = !t != !te.liked;
	(ne || !a != !te.delayed) && f($, this, i_).call(this, a ? f($, this, r_).call(this, "delayed") : ""), ne && te.pending && !i && s && "kind" in s && f($, this, i_).call(this, f($, this, r_).call(this, s.kind)), s && s.message !== te.error?.message && ue(this, s);
}
function n_(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), p(cg, this) && f($, this, _g).call(this);
	let { id: t, viewer: n } = p(rg, this);
	if (f($, this, i_).call(this, p(Q, this).delayed ? f($, this, r_).call(this, "delayed") : ""), t === void 0 || !n) return f($, this, t_).call(this, {
		...p(Q, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(p(lg, this)?.id !== t || p(lg, this).ended) && m(lg, this, {
		id: t,
		before: p(Q, this).liked
	});
	let r = p(lg, this);
	m(og, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === pg.call(f($, this)) && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && ns("warn", i), n === "failed" && p(Q, this).signedOut && ue(this, e), f($, this, i_).call(this, f($, this, r_).call(this, n)));
	});
}
function r_(e) {
	return this.getAttribute(`${e}-text`) ?? hh[e];
}
function i_(e) {
	p(ng, this).message.say(e);
}
v(fg, "observedAttributes", [
	"video",
	"gateway",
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
]), v(fg, "formAssociated", !0);
// client/src/button.ts
var a_ = e("like-button", fg), 
// client/src/embed-button.ts
o_ = import.meta.url;
a_.viewer ??= ih(new URL(".", o_).href);
export { a_ as LikeButtonElement, C as LikeError, em as Viewer };
