// client/src/attempt.ts
function i(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var ft = /* @__PURE__ */ new Set();
function is(e, t, ...n) {
	ft.has(String(t)) || (ft.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var ec = globalThis.HTMLElement ?? Object;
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
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > o) && is("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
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
	})) && (is("error", t), n && is("warn", n));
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
async function lt(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var ut = 4, dt = 2, t = globalThis, pt = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), mt = /* @__PURE__ */ new Map(), ht = /* @__PURE__ */ new Set(), gt, _t = (e) => i(() => new URL(e, g?.baseURI).origin) ?? "";
function en({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let a = r === window ? ut : dt, o = _t(e), s = [...pt.values()].filter((e) => _t(e.url) === o), c = t && s.every((e) => e.lowPriority) ? 1 : 0;
	if (s.length + c < a) return !0;
	if (o.startsWith("http:")) return !1;
	let l = mt.get(o);
	return l === void 0 ? (gt ??= i(tn), ht.add(n), !1) : !l.startsWith("http/1");
}
function tn() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = _t(t);
			n === "fetch" && mt.set(e, r || mt.get(e) || "");
		}
		let t = [...ht];
		ht.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	de(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function nn(e) {
	"@babel/helpers - typeof";
	return nn = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, nn(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function v(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (nn(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (nn(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return nn(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var rn = /* @__PURE__ */ new WeakMap(), an = /* @__PURE__ */ new WeakSet(), on = class extends EventTarget {
	constructor(e) {
		super(), _(this, an), v(this, "readyState", 0), v(this, "onerror", void 0), d(this, rn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		f(an, this, sn).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, p(rn, this).abort();
	}
};
async function sn(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: p(rn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) f(an, this, cn).call(this, e);
	}
}
function cn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var ln = 20, un = 5e3, dn = 3e4, fn = 2, pn = () => !!i(() => navigator.serviceWorker.controller), mn = (e) => JSON.parse(e.data), y = /* @__PURE__ */ new WeakMap(), hn = /* @__PURE__ */ new WeakMap(), gn = /* @__PURE__ */ new WeakMap(), _n = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakSet(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = class {
	constructor(e, t = 5e3) {
		_(this, ir), v(this, "works", !1), d(this, y, void 0), d(this, hn, void 0), d(this, gn, new _e()), d(this, _n, !1), d(this, er, void 0), d(this, tr, 1e400), d(this, nr, void 0), d(this, rr, void 0), d(this, ar, () => {
			p(_n, this) && this.open();
		}), d(this, or, () => {
			m(nr, this, void 0);
			let e = p(y, this).wanted();
			if (g?.removeEventListener("visibilitychange", p(or, this)), e && g?.addEventListener("visibilitychange", p(or, this)), e && !g?.hidden) return p(y, this).begin();
			f(ir, this, cr).call(this), clearTimeout(p(rr, this)), m(rr, this, void 0), p(y, this).end?.();
		}), m(y, this, e), m(hn, this, t);
	}
	get opened() {
		return p(rr, this) !== void 0;
	}
	update() {
		p(nr, this) ?? m(nr, this, setTimeout(p(or, this), ln));
	}
	open() {
		f(ir, this, cr).call(this), this.opened || this.pollLater();
		let e = p(y, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: p(y, this).lowPriority
		};
		m(_n, this, p(gn, this).waits || !en(t, p(ar, this)));
		let n = !p(_n, this) && i(() => ((e) => pn() ? new on(e) : new EventSource(e))(e));
		if (!n) return !1;
		m(er, this, n), pt.set(this, t), m(tr, this, Date.now() + dn);
		let r = 1e400, a = () => m(tr, this, Date.now() + fn * r);
		n.addEventListener("heartbeat", (e) => {
			r = mn(e).every, a();
		});
		for (let [e, t] of Object.entries(p(y, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, p(gn, this).worked(), a(), t(mn(e));
		});
		return n.onerror = () => {
			pn() && n.close(), n.readyState === 2 && p(gn, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, m(tr, this, Date.now() + dn);
		}, !0;
	}
	pollLater(e = p(hn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(p(rr, this)), m(rr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > p(tr, this);
			e && this.works && p(y, this).silent?.(), (e || p(_n, this) || p(er, this)?.readyState === 2 || Date.now() > t + un) && this.open(), p(y, this).poll();
		}, e));
	}
};
function cr() {
	p(er, this)?.close(), m(er, this, void 0), pt.delete(this), m(_n, this, !1), m(tr, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var lr = 100, ur = 5e3, dr = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), fr = /* @__PURE__ */ new WeakMap(), pr = /* @__PURE__ */ new WeakMap(), mr = /* @__PURE__ */ new WeakMap(), hr = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakSet(), ni = class {
	constructor(e) {
		_(this, S), d(this, dr, void 0), d(this, b, /* @__PURE__ */ new Map()), d(this, x, void 0), d(this, fr, new _e()), d(this, pr, /* @__PURE__ */ new Set()), d(this, mr, /* @__PURE__ */ new Set()), d(this, hr, /* @__PURE__ */ new Set()), d(this, gr, 0), d(this, _r, void 0), d(this, ei, !1), d(this, ti, 0), m(dr, this, e), m(x, this, new sr({
			wanted: () => oi.call(f(S, this)),
			begin: () => f(S, this, ri).call(this),
			end: () => this.end(),
			url: () => p(hr, this).size > 0 ? e.url([...p(hr, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => f(S, this, li).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => f(S, this, ci).call(this, (e) => !p(x, this).works || !p(hr, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(rt(e, (e, t) => a.push(setTimeout(() => pi(i, e, t)))));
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
		return p(mr, this).add(t), f(S, this, ai).call(this, lr), () => void p(mr, this).delete(t);
	}
	end() {
		clearTimeout(p(_r, this)), m(_r, this, void 0), m(gr, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || p(fr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : p(dr, this).cachedFor), r = p(ti, this);
		for (let t of e) p(pr, this).add(t);
		try {
			var i;
			let r = await p(dr, this).counts(e, (e, t) => f(S, this, ui).call(this, e, t), t);
			return p(fr, this).worked(), m(ti, this, (i = p(ti, this), ++i)), f(S, this, li).call(this, r, n), oi.call(f(S, this)) || p(x, this).update(), !r.stale;
		} catch (t) {
			p(fr, this).failed(t), !p(x, this).works && r === p(ti, this) && this.fresh(!0);
			for (let n of e) f(S, this, ui).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) p(pr, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== p(ei, this) && (m(ei, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of p(b, this).values()) e.likes && f(S, this, di).call(this, e, e.likes);
	}
};
function ri() {
	let e = !p(x, this).opened;
	f(S, this, ii).call(this), f(S, this, ci).call(this, () => e);
}
function ii() {
	let { opened: e } = p(x, this), t = new Set([...p(mr, this)].map(({ id: e }) => e)), n = f(S, this, si).call(this, fi), r = p(dr, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => p(hr, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !p(hr, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < p(gr, this)) return f(S, this, ai).call(this, Math.min(p(gr, this) - Date.now(), ur));
		m(gr, this, Date.now() + ur);
	}
	m(hr, this, new Set(r)), p(x, this).open();
}
function ai(e) {
	p(x, this).opened && (p(_r, this) ?? m(_r, this, setTimeout(() => {
		m(_r, this, void 0), f(S, this, ii).call(this);
	}, e)));
}
function oi() {
	return [...p(b, this).values()].some((e) => fi(e) || !e.likes);
}
function si(e) {
	return [...p(b, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function ci(e) {
	let t = f(S, this, si).call(this, (t, n) => !p(pr, this).has(n) && (!t.likes || fi(t) && e(n)));
	this.read(t, p(x, this).works && t.some((e) => p(hr, this).has(e)));
}
function li({ videos: e, stale: t = p(ei, this), as_of: n }, r) {
	this.fresh(r !== void 0 && p(x, this).works ? p(ei, this) : t, n);
	for (let t of e) {
		let e = p(b, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), f(S, this, di).call(this, e, t));
	}
}
function ui(e, t) {
	let n = p(b, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) pi(r, e, t);
}
function di(e, t) {
	let n = this.shown({
		...t,
		stale: p(ei, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var fi = ({ followers: e }) => [...e].some(({ live: e }) => e);
function pi({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var mi = ({ from: e, to: t }) => e || t ? "now" : "both", hi = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function gi(e) {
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
// client/src/like-error.ts
var C = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), v(this, "kind", void 0), v(this, "retryAfter", void 0), v(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, 
// client/src/requests.ts
_i = 1e4, ea = 35e3;
async function ta(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? _i : ea)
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
var na = (e) => String(e).replace(/\/+$/, ""), ra = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
ia = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), aa = (e) => e.toISOString?.() ?? String(e), oa = /* @__PURE__ */ new WeakMap(), sa = /* @__PURE__ */ new WeakMap(), ca = /* @__PURE__ */ new WeakMap(), la = /* @__PURE__ */ new WeakSet(), ua = class {
	constructor(e = "", t = 200, n) {
		_(this, la), d(this, oa, void 0), d(this, sa, void 0), d(this, ca, void 0), m(oa, this, na(e)), m(sa, this, t), m(ca, this, n);
	}
	async counts(e, t = h) {
		let n = rt(e, t), r = [];
		for (let e of this.groups(n)) r.push(await f(la, this, da).call(this, `videos/likes?${ct(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(nt(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ia(r)
		};
	}
	async history(e, t = {}) {
		rt([e], h);
		let { window: n, from: r, to: i, tz: a } = t;
		return f(la, this, da).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return rt([e], h), f(la, this, da).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r
		});
	}
	async trending(e = {}) {
		return gi(await f(la, this, da).call(this, "videos/trending", {
			...e,
			window: hi(e),
			of: mi(e)
		}, p(ca, this)));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await f(la, this, da).call(this, `totals?${ct(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ia(n)
		};
	}
	stream(e, t = "videos/likes") {
		return f(la, this, fa).call(this, `${t}/stream?${ct(e)}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return f(la, this, fa).call(this, "videos/trending/stream", {
			window: hi(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: mi(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ot(e, p(sa, this));
	}
};
async function da(e, t, n) {
	let r = {
		...i(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(_i)
	}, a = await fetch(f(la, this, fa).call(this, e, t), r);
	if (a.ok) return lt(a);
	let o = await a.json().catch(() => ({}));
	throw Error(`like counter: ${o.detail ?? `the gateway answered ${a.status}`}`, { cause: a });
}
function fa(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, aa(t)]]);
	return `${p(oa, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var pa = 1e3, ma = /* @__PURE__ */ new WeakMap(), ha = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), ga = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakSet(), _a = class {
	constructor(e) {
		_(this, E), d(this, ma, void 0), d(this, ha, /* @__PURE__ */ new Set()), d(this, w, new sr({
			wanted: () => p(ha, this).size > 0,
			begin: () => f(E, this, eo).call(this),
			end: () => f(E, this, to).call(this),
			url: () => p(ma, this).url,
			events: {
				feed_state: ({ stale: e }) => f(E, this, io).call(this, e),
				trending: (e) => f(E, this, ro).call(this, e)
			},
			silent: () => f(E, this, io).call(this, !0),
			poll: () => void f(E, this, no).call(this),
			lowPriority: !0
		})), d(this, ga, new _e()), d(this, T, void 0), m(ma, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return p(T, this) && t(p(T, this)), p(ha, this).add(t), p(w, this).update(), () => {
			p(ha, this).delete(t), p(w, this).update();
		};
	}
};
function eo() {
	p(w, this).opened || p(w, this).pollLater(p(w, this).open() ? pa : 0);
}
function to() {
	p(ha, this).size === 0 && m(T, this, void 0);
}
async function no() {
	if (p(w, this).works && p(T, this) || p(ga, this).waits) return;
	let e = p(T, this);
	try {
		let t = await p(ma, this).request();
		p(ga, this).worked(), p(w, this).opened && (!p(w, this).works || p(T, this) === e) && f(E, this, ao).call(this, t);
	} catch (e) {
		p(ga, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && is("error", n), p(w, this).works || f(E, this, io).call(this, !0);
	}
}
function ro(e) {
	f(E, this, ao).call(this, gi(e));
}
function io(e) {
	p(T, this) && f(E, this, ao).call(this, {
		...p(T, this),
		stale: e
	});
}
function ao({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(p(T, this))) {
		m(T, this, r);
		for (let e of [...p(ha, this)]) e(r);
	}
}
// client/src/windows.ts
var oo = {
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
}, so = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), co = /* @__PURE__ */ new WeakMap(), lo = /* @__PURE__ */ new WeakMap(), uo = class extends ni {
	constructor(...e) {
		super(...e), d(this, co, -1e400), d(this, lo, void 0);
	}
	fresh(e, t) {
		!e && t && m(co, this, Math.max(p(co, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + p(co, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (p(lo, this) ?? m(lo, this, setTimeout(() => {
			m(lo, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(p(lo, this)), m(lo, this, void 0);
	}
}, 
// client/src/index.ts
fo = (e) => console.error(e), po = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), mo = /* @__PURE__ */ new WeakMap(), ho = /* @__PURE__ */ new WeakMap(), go = /* @__PURE__ */ new WeakMap(), _o = /* @__PURE__ */ new WeakMap(), es = /* @__PURE__ */ new WeakSet(), ts = class extends ua {
	constructor(...e) {
		super(...e), _(this, es), d(this, mo, new uo({
			counts: (e, t) => f(es, this, ns).call(this, e, t),
			cachedFor: 0,
			events: oo,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), d(this, ho, new ni({
			counts: (e, t, n) => f(es, this, rs).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...oo,
				totals: po
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => p(go, this) ? this.stream(e, "totals") : this.stream(e)
		})), d(this, go, !0), d(this, _o, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = fo) {
		return p(mo, this).follow(e, t, n);
	}
	followTotals(e, t, n = fo, { live: r = !0 } = {}) {
		return p(ho, this).follow(e, t, n, r);
	}
	refresh(e) {
		return p(ho, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [p(mo, this), p(ho, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = p(_o, this).get(n) ?? new _a(i);
		return p(_o, this).set(n, a), a.follow(t);
	}
};
async function ns(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(so)
	};
}
async function rs(e, t, n) {
	try {
		if (p(go, this)) return po(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await f(es, this, ns).call(this, e, t);
	return m(go, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, as = n[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function os(e) {
	let t = na(e), n = as.get(t) ?? new ts(t);
	return as.set(t, n), n;
}
// client/src/no-gateway.ts
var ss = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), cs = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
ls, us = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", ds = ({ cause: e, name: t }) => e instanceof Response ? ss(e.status) : t !== "Error", fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakMap(), hs = /* @__PURE__ */ new WeakMap(), gs = /* @__PURE__ */ new WeakMap(), _s = /* @__PURE__ */ new WeakSet(), r = class extends ec {
	constructor(...e) {
		super(...e), _(this, _s), d(this, fs, void 0), d(this, ps, {}), d(this, ms, {}), d(this, hs, void 0), d(this, gs, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(gs, this, e), u(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		u(this, "gateway", e);
	}
	connectedCallback() {
		ee(this, ["video", "gateway"]), this.shadowRoot || a(this, us, l(), c("span", "count"), document.createElement("i")), f(_s, this, tc).call(this);
	}
	disconnectedCallback() {
		p(fs, this)?.call(this), m(fs, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && m(hs, this, ie(n)), p(fs, this) && (e === "video" || e === "gateway" || e === "live" ? f(_s, this, tc).call(this) : n !== t && f(_s, this, nc).call(this, p(ms, this)));
	}
};
function tc() {
	p(fs, this)?.call(this);
	let e = te(this, p(gs, this)), t = na(this.gateway ?? ls.gatewayOf(this)), n = os(t), r = p(ps, this);
	m(ps, this, {
		id: e,
		counter: n
	}), r.id !== void 0 && e !== r.id && m(hs, this, void 0), f(_s, this, nc).call(this, e === r.id && n === r.counter ? p(ms, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => f(_s, this, nc).call(this, e), (e) => {
		f(_s, this, nc).call(this, {
			...p(ms, this),
			stale: (p(ms, this).total ?? p(hs, this)) !== void 0,
			error: e
		}), ue(this, e, ds(e) ? cs(t) : void 0);
	}, { live: !re(this, "live") }), a = e === void 0 ? void 0 : le(this, () => n.prefer(e));
	m(fs, this, () => {
		i(), a?.();
	});
}
function nc(e) {
	let { total: t = p(hs, this), stale: n, error: r } = m(ms, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = oe(this, t), a.textContent = t === void 0 ? "" : ` ${f(_s, this, rc).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), u(this, "error", r?.message);
}
function rc(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ae(this)).select(e)}`) ?? t;
}
ls = r, v(r, "observedAttributes", [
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
var ic = 6e4, ac = 5e3, oc = {
	first: 500,
	last: 3e4
}, sc = 6e4, cc = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), fc = /* @__PURE__ */ new WeakMap(), pc = /* @__PURE__ */ new WeakMap(), mc = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), hc = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), gc = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakSet(), _c = class e {
	constructor(e) {
		_(this, L), d(this, cc, void 0), d(this, D, void 0), d(this, O, void 0), d(this, k, 0), d(this, A, "idle"), d(this, lc, void 0), d(this, j, void 0), d(this, uc, void 0), d(this, dc, void 0), d(this, M, []), d(this, fc, 0), d(this, pc, 0), d(this, mc, !1), d(this, N, 0), d(this, P, 0), d(this, hc, 0), d(this, F, []), d(this, I, void 0), d(this, gc, void 0), m(cc, this, e);
	}
	get liked() {
		return p(A, this) === "await" ? p(lc, this).liked : p(A, this) === "write" ? p(O, this).liked : p(D, this);
	}
	get pending() {
		return p(A, this) !== "idle";
	}
	get unsent() {
		return p(A, this) === "write" && p(O, this).until ? p(O, this) : void 0;
	}
	get trace() {
		return {
			at: p(k, this),
			liked: this.liked,
			receipts: p(M, this),
			unanswered: p(A, this) === "write" || p(A, this) === "await"
		};
	}
	get watch() {
		let e = p(A, this) !== "write" && p(O, this)?.until;
		return {
			at: p(k, this),
			click: e ? p(O, this) : void 0,
			lost: p(F, this)
		};
	}
	get delayed() {
		return p(A, this) === "write" && p(mc, this);
	}
	get clickError() {
		return p(I, this);
	}
	get readError() {
		return p(gc, this);
	}
	get due() {
		return p(j, this) ? 1e400 : p(A, this) === "await" ? Math.max(p(N, this), p(lc, this).until) : p(A, this) === "write" ? p(fc, this) : p(N, this);
	}
	busy(e) {
		return this.pending || p(F, this).some(({ until: t }) => e < t + ac);
	}
	assume(e) {
		p(D, this) ?? m(D, this, e);
	}
	press(e, t, n) {
		f(L, this, tl).call(this, {
			liked: e,
			at: Math.max(t, p(k, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		f(L, this, el).call(this, e.at) && (n && f(L, this, rl).call(this, {
			...e,
			until: t + ic
		}), f(L, this, tl).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && p(A, this) !== "write" && f(L, this, el).call(this, e)) {
			if (m(k, this, e), m(O, this, void 0), m(I, this, void 0), m(M, this, [.../* @__PURE__ */ new Set([...p(M, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				m(A, this, "await"), m(lc, this, {
					liked: t,
					at: e,
					until: n + ac
				}), f(L, this, rl).call(this, {
					liked: t,
					at: e,
					until: n + ic
				});
			} else m(D, this, t), m(A, this, p(M, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) f(L, this, rl).call(this, e);
		p(A, this) === "write" || e < p(k, this) || (e > p(k, this) && m(O, this, void 0), !t || e === p(k, this) && p(I, this) || (m(k, this, e), p(O, this) ?? m(O, this, t)));
	}
	leave(e, t = !1) {
		if (p(A, this) !== "write") return;
		let n = p(O, this);
		if (t && p(j, this)?.click === n) return;
		p(j, this) && f(L, this, rl).call(this, {
			...p(j, this).click,
			until: e + ic
		});
		let r = p(F, this).some(({ liked: e }) => e !== n.liked), i = p(P, this) === 0 && e >= p(pc, this);
		if (p(uc, this)?.liked !== n.liked && (r || i)) return f(L, this, rl).call(this, {
			...n,
			until: e + ic
		}), m(uc, this, n), n;
	}
	restored(t) {
		if (p(A, this) === "write" && !t) return this;
		let n = new e(p(cc, this));
		return m(D, n, this.liked), m(M, n, p(M, this)), this.pending && m(A, n, "verify"), n;
	}
	hurry() {
		m(fc, this, p(pc, this));
	}
	letGo() {
		p(O, this) && m(O, this, {
			liked: p(O, this).liked,
			at: p(O, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		m(dc, this, void 0), m(N, this, 0), t && p(M, this).push(t), n && f(L, this, rl).call(this, n), e && (p(j, this) && p(j, this).click.liked !== e.liked && (p(j, this).crossed = !0), e.at > p(k, this) || e.at === p(k, this) && (e.liked || !p(O, this)?.liked) ? (m(k, this, e.at), m(O, this, e), m(D, this, e.liked), m(I, this, void 0), m(P, this, 0), p(j, this) || m(A, this, "idle")) : p(O, this) && p(O, this).liked !== e.liked && f(L, this, al).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return p(A, this) === "write" ? (m(P, this, (t = p(P, this), ++t)), m(uc, this, p(O, this)), m(j, this, {
			click: p(O, this),
			covers: p(M, this).length,
			crossed: !1
		}), { write: p(O, this) }) : (m(N, this, 1e400), m(dc, this, { after: p(M, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = p(j, this), a = n.liked === p(O, this).liked;
		if (m(j, this, void 0), m(uc, this, void 0), m(N, this, m(hc, this, 0)), m(mc, this, typeof e != "string"), typeof e == "string") return p(M, this).splice(0, r, e), m(D, this, n.liked), a && !i && m(A, this, "verify"), {
			click: a ? p(O, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (p(O, this).until ?? 0), c = a && !s && (o > sc || p(P, this) >= 5);
		return (s || o <= sc) && (m(pc, this, t + o), m(fc, this, t + (c ? o : f(L, this, ol).call(this, p(P, this), o)))), c && (m(mc, this, !1), m(A, this, "idle"), m(O, this, void 0), m(I, this, e)), o < 1e400 && e.status !== 429 ? { lost: f(L, this, rl).call(this, {
			...n,
			until: t + ic
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === p(dc, this) && (m(dc, this, void 0), m(gc, this, t instanceof C ? t : void 0), t instanceof C ? f(L, this, il).call(this, t.retryAfter, r) : t.stale && !e.after ? (p(D, this) ?? m(D, this, t.liked), f(L, this, il).call(this, 0, r)) : (m(hc, this, 0), p(M, this).shift(), t.abandoned && p(M, this).length === 0 && t.liked !== p(D, this) && m(I, this, new C("failed", "the click could not be confirmed")), p(M, this).length === 0 ? f(L, this, nl).call(this, t.liked, n, r) : m(N, this, 0)), !0);
	}
};
function el(e) {
	return e > p(k, this) || e === p(k, this) && p(A, this) === "await";
}
function tl(e) {
	m(k, this, e.at), m(O, this, e), m(P, this, 0), this.hurry(), f(L, this, al).call(this);
}
function nl(e, t, n) {
	let r = p(O, this)?.liked === !e;
	m(D, this, e);
	let i = p(F, this).some((n) => n.liked === e && n.at <= p(k, this) && t < n.until + 6e4);
	if (m(F, this, p(F, this).filter(({ until: e }) => t < e)), r && i && (p(P, this) < 5 || n < (p(O, this).until ?? 0))) return m(fc, this, Math.max(p(fc, this), n + f(L, this, ol).call(this, p(P, this), 0))), f(L, this, al).call(this);
	r && !e && this.pending && m(I, this, new C("refused", "the like was not counted; the viewer may be at a limit")), r || m(P, this, 0), p(F, this).some((t) => t.liked !== e) && m(N, this, n + ac), m(A, this, "idle");
}
function rl(e) {
	return p(F, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || m(F, this, [...p(F, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function il(e, t) {
	var n;
	(m(hc, this, (n = p(hc, this), ++n)) >= 5 || e === void 0) && m(A, this, "idle"), e !== void 0 && m(N, this, t + f(L, this, ol).call(this, p(hc, this), Math.min(e, sc)));
}
function al() {
	m(A, this, "write"), m(dc, this, m(I, this, void 0));
}
function ol(e, t) {
	return Math.max(t, Math.min(oc.first * 2 ** (e - 1), oc.last)) * (1 + p(cc, this).call(this) / 2);
}
// client/src/count.ts
var sl = 1e4, cl = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakSet(), fl = class {
	constructor() {
		_(this, dl), d(this, cl, void 0), d(this, R, void 0), d(this, z, void 0), d(this, ll, !1), d(this, ul, void 0);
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
		p(R, this) ?? m(R, this, f(dl, this, pl).call(this, e) ?? p(ul, this)?.others), m(z, this, 1e400);
	}
	mark(e) {
		p(ul, this) ?? m(ul, this, { others: p(R, this) ?? f(dl, this, pl).call(this, e) });
	}
	checked(e) {
		e && p(ul, this) && this.hold(void 0), m(ul, this, void 0);
	}
	resume({ others: e, until: t }) {
		p(R, this) ?? m(R, this, p(ul, this)?.others), m(z, this, Math.max(p(z, this) ?? 0, t)), e !== void 0 && (m(R, this, Math.max(p(R, this) ?? e, e)), m(ll, this, !0));
	}
	release() {
		m(R, this, m(z, this, void 0)), m(ll, this, !1);
	}
	update(e, t, n) {
		m(cl, this, e), p(z, this) !== void 0 && m(z, this, t ? 1e400 : Math.min(p(z, this), n + sl)), p(R, this) !== void 0 && e !== void 0 && (m(R, this, Math.max(p(R, this), e - 1)), p(ll, this) || m(R, this, Math.min(p(R, this), e)));
	}
	agrees(e) {
		return p(R, this) !== void 0 && e !== void 0 && this.shown(e) === p(cl, this);
	}
	shown(e) {
		if (p(cl, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, p(R, this) === void 0 || e === void 0 ? p(cl, this) : p(R, this) + t);
	}
};
function pl(e) {
	return p(cl, this) === void 0 || e === void 0 ? void 0 : p(cl, this) - Number(e);
}
// client/src/json.ts
function ml(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var hl = /* @__PURE__ */ new WeakMap(), gl = class {
	constructor(e, t) {
		d(this, hl, void 0), m(hl, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return _l((t) => JSON.parse(t.getItem(p(hl, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = p(hl, this) + e;
		return !!_l((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, ml(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (_l((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(p(hl, this))).map((e) => e.slice(p(hl, this).length));
	}
}, _l = (e) => i(() => g && e(localStorage)), eu = 36e5, tu = /* @__PURE__ */ new WeakMap(), nu = class {
	constructor(e, t) {
		d(this, tu, void 0), m(tu, this, new gl(e, "count")), this.prune(t - eu);
	}
	ids() {
		return p(tu, this).names();
	}
	get(e) {
		return p(tu, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? p(tu, this).set(e, n) : a && p(tu, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		p(tu, this).sift(({ until: t }) => e < t);
	}
}, ru = 1e4, iu = /* @__PURE__ */ new WeakMap(), au = /* @__PURE__ */ new WeakSet(), ou = class {
	constructor(e) {
		_(this, au), d(this, iu, void 0), m(iu, this, new gl(e, "click"));
	}
	put(e) {
		return f(au, this, su).call(this, e) || p(iu, this).set(du(e), e);
	}
	remove(e) {
		f(au, this, su).call(this, e) || p(iu, this).set(du(e));
	}
	all(e) {
		return p(iu, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + ru));
	}
};
function su(e) {
	return (p(iu, this).get(du(e))?.click?.at ?? 0) > e.click.at;
}
var cu = /* @__PURE__ */ new WeakMap(), lu = class {
	constructor(e) {
		d(this, cu, void 0), m(cu, this, new gl(e, "watch"));
	}
	get(e, t) {
		let n = p(cu, this).get(du(e));
		return n && uu(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		p(cu, this).set(du(e), uu(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		p(cu, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return p(cu, this).sift((t) => uu(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, uu = (e, t) => !!i(() => e.lost.some(({ until: e }) => t < e)), du = ({ who: e, id: t }) => ml([e, t]);
// client/src/token.ts
function fu(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var pu = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function mu(e) {
	let t = fu(e);
	if (!t) throw new C("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? ml(Object.entries(t).filter(([e]) => !pu.has(e))));
}
var hu = 864e5, 
// client/src/guest.ts
gu = "\0guest", _u = 864e5, ed = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), td = /* @__PURE__ */ new WeakMap(), nd = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakSet(), rd = class {
	constructor(e) {
		_(this, V), d(this, ed, void 0), d(this, B, void 0), d(this, td, void 0), d(this, nd, !1), m(ed, this, e), m(B, this, new gl(e.gateway, "guest"));
	}
	get exists() {
		return !!(sd.call(f(V, this)) ?? f(V, this, H).call(this));
	}
	get possible() {
		return this.exists || p(B, this).set("probe", "0".repeat(64)) && p(B, this).set("probe");
	}
	async request(e, t, n) {
		let r = f(V, this, H).call(this);
		try {
			if (r) return await f(V, this, od).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(sd.call(f(V, this)) ?? n)) throw e;
		}
		if (!sd.call(f(V, this)) && !p(B, this).set("secret", cd())) throw new C("failed", "the browser's storage is full");
		(n || !p(td, this)) && m(td, this, f(V, this, ad).call(this, n).finally(() => m(td, this, void 0)));
		let { token: i, receipt: a } = await p(td, this);
		return n ? { receipt: a } : f(V, this, od).call(this, "pass", i, e, t);
	}
	fetchToken() {
		p(nd, this) || !sd.call(f(V, this)) || f(V, this, H).call(this) || (m(nd, this, !0), f(V, this, ad).call(this).catch(() => void 0));
	}
	async renew() {
		let e = f(V, this, H).call(this);
		e && Date.now() >= e.since + _u && await f(V, this, ad).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...p(B, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await f(V, this, id).call(this, t, e).catch((e) => e.status === 401 || h(e));
	}
};
async function id(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = f(V, this, H).call(this, e) ?? h(new C("failed", "another tab has moved the guest", 0));
		return f(V, this, od).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(f(V, this, H).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : h(e));
		if (a.length === 0 && s) throw new C("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", ra(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), p(B, this).set(e), e === "pass" && p(B, this).set("secret"));
}
async function ad(e, t) {
	let [n, r] = [sd.call(f(V, this)), f(V, this, H).call(this)], i = await p(ed, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [f(V, this, H).call(this), mu(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && mu(a.token) === o;
	return (!a || s || p(B, this).set(`former ${mu(a.token)}`, a)) && (p(B, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), p(B, this).set(`former ${o}`)), i;
}
async function od(e, t, n, r) {
	let i = await p(ed, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [f(V, this, H).call(this, e), i];
	return o && a && mu(a.token) === mu(t) && p(B, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function sd() {
	return p(B, this).get("secret");
}
function H(e = "pass") {
	return p(B, this).get(e);
}
var cd = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
ld = 36e5, ud = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), fd = class {
	constructor(e) {
		v(this, "receipt", void 0), d(this, ud, void 0), d(this, dd, /* @__PURE__ */ new Map()), m(ud, this, e);
	}
	forget() {
		this.receipt = void 0, p(dd, this).clear();
	}
	abandoned(e, t) {
		return t - (p(dd, this).get(e) ?? t) >= ld;
	}
	async write(e, t) {
		let { receipt: n } = await p(ud, this).request(e, t ? ra(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new C("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return p(dd, this).set(e, Date.now()), this.receipt = e;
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
		if (!t) return p(ud, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await p(ud, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return p(dd, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (p(dd, this).get(t) ?? -1e400) < ld) throw new C("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
pd = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), hd = /* @__PURE__ */ new WeakMap(), gd = /* @__PURE__ */ new WeakMap(), _d = /* @__PURE__ */ new WeakSet(), ef = class {
	constructor(e = "", t) {
		_(this, _d), v(this, "gateway", void 0), d(this, pd, void 0), d(this, md, void 0), d(this, hd, void 0), d(this, gd, void 0), this.gateway = na(e), m(pd, this, t);
	}
	prepare() {
		p(pd, this) === void 0 && f(_d, this, tf).call(this).catch(() => void 0);
	}
	expire() {
		m(hd, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await f(_d, this, tf).call(this).catch((e) => p(gd, this) ?? h(e))).guests;
		p(md, this) ?? m(md, this, ta(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await p(md, this).catch(() => f(_d, this, tf).call(this));
		return !!(p(gd, this) ?? m(gd, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return ta(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = p(pd, this) ?? (p(gd, this) ?? await f(_d, this, tf).call(this)).api;
		return ta(na(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (p(pd, this) !== void 0) throw e;
			this.expire();
			let t = f(_d, this, tf).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new C("failed", "the API has moved", 0) : e;
		});
	}
};
function tf() {
	return p(hd, this) ?? m(hd, this, ta(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => m(gd, this, e), (e) => (this.expire(), h(e))));
}
// client/src/session.ts
var nf = 1e4, rf = /* @__PURE__ */ new WeakMap(), af = /* @__PURE__ */ new WeakMap(), of = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), sf = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), lf = /* @__PURE__ */ new WeakMap(), uf = /* @__PURE__ */ new WeakMap(), df = /* @__PURE__ */ new WeakMap(), ff = /* @__PURE__ */ new WeakMap(), pf = /* @__PURE__ */ new WeakSet(), mf = class {
	constructor(e, t, n) {
		_(this, pf), v(this, "gateway", void 0), v(this, "who", void 0), d(this, rf, void 0), d(this, af, void 0), d(this, of, void 0), d(this, U, void 0), d(this, sf, void 0), d(this, W, void 0), d(this, cf, void 0), d(this, lf, !1), d(this, uf, !0), d(this, df, !1), d(this, ff, 0), m(sf, this, new ef(e.gateway, e.api)), this.gateway = p(sf, this).gateway, m(rf, this, e), m(af, this, t), m(of, this, n), m(U, this, new rd(p(sf, this)));
	}
	async insist() {
		if (m(uf, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		p(sf, this).expire(), m(W, this, void 0), clearTimeout(p(cf, this));
	}
	reset() {
		this.expire(), f(pf, this, _f).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = p(W, this) ?? m(W, this, f(pf, this, gf).call(this, f(pf, this, hf).call(this))), t = await e.catch((e) => new C("failed", `no token: ${String(e)}`, 0));
			if (e === p(W, this) || p(W, this) === void 0 && t instanceof C) {
				if (t instanceof C) throw this.expire(), t;
				return f(pf, this, _f).call(this, p(rf, this).name ?? (t === "\0guest" ? "\0guest" : t ? mu(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = p(ff, this), i = () => {
			if (this.who === null || r !== p(ff, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [p(W, this), this.who === gu];
			if (i(), s && !p(U, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			p(of, this).call(this) && p(sf, this).prepare();
			let c = `/viewers/${encodeURIComponent(p(rf, this).name ?? "me")}`, l = await (s ? p(U, this).request(e, t, n) : p(sf, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof C)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === p(W, this) && (m(lf, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && p(U, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === gu;
		t && await p(U, this).renew().catch(() => void 0), await p(U, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new C("failed", "the viewer has changed");
		let e = new C("signed-out", "nobody is signed in");
		if (p(rf, this).token) return e;
		let t = p(U, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = p(df, this) ? cs(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function hf() {
	let e = p(lf, this);
	m(lf, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, _i, "the function did not answer in time");
		(async () => p(rf, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || p(rf, this).name !== void 0 || !p(U, this).possible) return t;
	let { exists: n } = p(U, this);
	return m(df, this, !1), await p(sf, this).guests(p(uf, this) && !n).catch((e) => (m(df, this, ss(e.status)), p(df, this) && !p(rf, this).token && is("warn", cs(this.gateway)), n || e.status !== 404 && h(e))) ? gu : t;
}
function gf(e) {
	let t = () => {
		if (g?.hidden || !p(of, this).call(this)) return this.expire();
		let t = f(pf, this, hf).call(this);
		t.then(() => {
			e === p(W, this) && (m(W, this, f(pf, this, gf).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(nf));
	}, n = (n) => {
		g && e === p(W, this) && m(cf, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = fu(e) ?? {};
		if (typeof n != "number") return hu;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(hu, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function _f(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && m(ff, this, (t = p(ff, this), ++t)), this.who = e, p(af, this).call(this, n);
}
// client/src/video.ts
var ep = 36e5, tp = (e) => ({
	id: e,
	choice: new _c(Math.random),
	count: new fl(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), np = ({ count: e, followers: t }) => !g?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, rp = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function ip(e, t, n) {
	let { choice: r, count: i } = e;
	rp(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function ap(e, t, n) {
	e.count.release(), e.since = n, op(e, t, void 0, n);
}
function op(e, t, n, r) {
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
function sp({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function cp(e, t, n, r) {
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
var lp = 20, up = 200, dp = 5e3, fp = 6e5, G = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), pp = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), mp = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), hp = /* @__PURE__ */ new WeakMap(), gp = /* @__PURE__ */ new WeakMap(), _p = /* @__PURE__ */ new WeakMap(), em = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), tm = class {
	constructor(e = {}) {
		_(this, X), v(this, "counter", void 0), d(this, G, void 0), d(this, K, void 0), d(this, q, void 0), d(this, pp, void 0), d(this, J, void 0), d(this, mp, void 0), d(this, Y, /* @__PURE__ */ new Map()), d(this, hp, !1), d(this, gp, void 0), d(this, _p, void 0), d(this, em, 1e400), m(G, this, new mf(e, (e) => f(X, this, um).call(this, e), () => p(Y, this).size > 0)), m(K, this, new fd(p(G, this))), m(q, this, !!e.token || e.name !== void 0), m(pp, this, new ou(p(G, this).gateway)), m(J, this, new nu(p(G, this).gateway, Date.now())), m(mp, this, new lu(p(G, this).gateway)), this.counter = e.counter ?? os(p(G, this).gateway), (p(pp, this).all(Date.now()).length !== 0 || p(mp, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			p(q, this) && f(X, this, dm).call(this, void 0), f(X, this, lm).call(this);
		});
	}
	like(e) {
		return f(X, this, rm).call(this, e, !0);
	}
	unlike(e) {
		return f(X, this, rm).call(this, e, !1);
	}
	toggle(e) {
		return f(X, this, rm).call(this, e, !p(Y, this).get(String(e))?.choice.liked, Date.now() + ep);
	}
	async check(e) {
		let t = [];
		for (let n of ot(rt(e, h), up)) t.push(...(await p(K, this).check(n, nm.call(f(X, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return p(K, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, nm.call(f(X, this)));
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
		for (let e of p(J, this).ids()) f(X, this, im).call(this, e);
		f(X, this, fm).call(this), f(X, this, mm).call(this, void 0, t), f(X, this, hm).call(this, void 0, t);
	}
	reset() {
		p(G, this).reset(), f(X, this, lm).call(this);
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
		let [o, s] = [f(X, this, im).call(this, a), {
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
		let l = this.counter.followTotals(n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return f(X, this, Z).call(this, o), () => {
			l(), o.followers.delete(s), f(X, this, gm).call(this, Date.now() + lp);
		};
	}
};
function nm() {
	return p(K, this).receipt ?? p(J, this).receipt(Date.now());
}
async function rm(e, t, n) {
	let r = rt([e], h)[0];
	p(G, this).who === null && await p(G, this).insist();
	let { choice: i, count: a, waiters: o } = f(X, this, im).call(this, r);
	i.unsent && !t && p(G, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	f(X, this, eh).call(this);
	let c = await s;
	return c instanceof C ? h(c) : c;
}
function im(e) {
	g && !p(hp, this) && f(X, this, om).call(this, g);
	let t = p(Y, this).get(e);
	return t || (t = tp(e), p(Y, this).set(e, t), f(X, this, am).call(this, t)), t;
}
function am(e) {
	let { who: t } = p(G, this), n = t === void 0 && !p(q, this) && p(J, this).get(e.id)?.who === "\0guest";
	{
		let r = p(J, this), i = n ? gu : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && p(mp, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function om(e) {
	m(hp, this, !0);
	let t = () => i(() => {
		m(gp, this, new BroadcastChannel(`like-button ${p(G, this).gateway}`)), p(gp, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === p(G, this).who) return n && f(X, this, hm).call(this, t, n);
			n || f(X, this, lm).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of p(Y, this).values()) t.mark(e.liked);
		if (e.hidden) return f(X, this, sm).call(this, !0);
		p(G, this).expire();
		for (let e of p(Y, this).values()) e.choice.hurry(), f(X, this, am).call(this, e);
		f(X, this, hm).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		f(X, this, sm).call(this), p(gp, this)?.close(), m(gp, this, void 0), f(X, this, _m).call(this);
		for (let e of p(Y, this).values()) sp(e, p(J, this), Date.now());
		for (let { unsent: e } of p(Y, this).values()) e && !e.who && p(pp, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (p(gp, this) || t(), n(), f(X, this, cm).call(this));
	});
}
function sm(e = !1) {
	let { who: t } = p(G, this);
	if (t) for (let [n, r] of p(Y, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(K, this).write(i.liked ? "PUT" : "DELETE", n).catch(() => void 0), cp(r, p(mp, this), t, Date.now());
		for (let e of r.choice.watch.lost) f(X, this, mm).call(this, n, { lost: e });
	}
}
function cm() {
	for (let e of p(Y, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, f(X, this, am).call(this, e), f(X, this, Z).call(this, e);
	let { who: e } = p(G, this);
	e && f(X, this, dm).call(this, e), f(X, this, fm).call(this), p(G, this).identify().then(() => p(q, this) && p(G, this).who && f(X, this, dm).call(this, void 0), () => void 0);
}
function lm() {
	p(G, this).expire(), p(G, this).identify().catch(() => void 0);
}
function um(e) {
	let { who: t } = p(G, this);
	if (t !== void 0 && f(X, this, mm).call(this), e) {
		p(K, this).forget();
		for (let e of p(Y, this).values()) {
			for (let t of e.waiters.splice(0)) t(p(G, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new _c(Math.random), !p(q, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new fl(), rp(e) || e.count.mark(void 0);
		}
	}
	for (let e of p(Y, this).values()) f(X, this, am).call(this, e), f(X, this, Z).call(this, e);
	t && (p(q, this) && f(X, this, dm).call(this, void 0), f(X, this, dm).call(this, t), f(X, this, fm).call(this), t !== "\0guest" && p(mp, this).forget(gu), f(X, this, pm).call(this, t));
}
function dm(e) {
	let t = Date.now();
	for (let n of p(pp, this).all(t).filter(({ who: t }) => t === e)) {
		let e = f(X, this, im).call(this, n.id);
		n.who !== p(G, this).who && p(pp, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === p(G, this).who), f(X, this, Z).call(this, e);
	}
}
function fm() {
	for (let { who: e, id: t } of p(mp, this).contested(Date.now())) e === p(G, this).who && f(X, this, Z).call(this, f(X, this, im).call(this, t));
}
async function pm(e, t = dp) {
	let n = await p(G, this).adoptGuest(async (t) => {
		if (e !== p(G, this).who) throw p(G, this).gone();
		let n = await p(K, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : h(e));
		if (!n) return !1;
		f(X, this, mm).call(this, t, { receipt: n }), f(X, this, hm).call(this, t, { receipt: n });
		let { liked: r } = await p(K, this).check([t], n);
		return r.includes(t) || h(new C("refused", "the viewer may be at a limit", fp));
	}).catch((e) => e);
	e === p(G, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && f(X, this, dm).call(this, gu) : setTimeout(() => void f(X, this, pm).call(this, e, Math.min(2 * t, fp)), Math.max(n.retryAfter, t)));
}
function mm(e, t) {
	p(gp, this)?.postMessage({
		who: p(G, this).who,
		id: e,
		news: t
	});
}
function hm(e, t) {
	t.receipt && p(K, this).keep(t.receipt);
	for (let [n, r] of p(Y, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? ip(r, p(J, this), p(G, this).who) : i && r.count.hold(void 0), r.choice.hear(t), f(X, this, Z).call(this, r);
	}
}
function Z(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		p(G, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), op(e, p(J, this), r, i), r && cp(e, p(mp, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, p(pp, this), p(q, this) ? r ?? void 0 : gu), f(X, this, gm).call(this, Math.max(i + lp, Math.min(t.due, np(e)))), function(e, t) {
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
function gm(e) {
	e >= p(em, this) || (f(X, this, _m).call(this), m(em, this, e), m(_p, this, setTimeout(() => f(X, this, eh).call(this), e - Date.now())));
}
function _m() {
	clearTimeout(p(_p, this)), m(em, this, 1e400);
}
function eh() {
	f(X, this, _m).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of p(Y, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			p(Y, this).delete(n);
			continue;
		}
		e >= np(r) && f(X, this, th).call(this, r);
		let o = i.next(e);
		o && "write" in o ? p(K, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && f(X, this, mm).call(this, n, t), g && i.delayed && i.unsent && is("warn", e.message), f(X, this, Z).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), f(X, this, Z).call(this, r);
	}
	for (let [e, n] of t) for (let t of ot([...n.keys()], up)) f(X, this, nh).call(this, t, n, e);
}
async function th(e) {
	let { id: t, choice: n, count: r } = e;
	if (rp(e) && r.agrees(n.liked)) return ap(e, p(J, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [p(K, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === p(K, this).receipt;
	o && s && ap(e, p(J, this), Date.now()), f(X, this, Z).call(this, e);
}
async function nh(e, t, n) {
	let r = Date.now(), i = await p(K, this).check(e, n).catch((e) => e), a = !!n && p(K, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof C ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = p(Y, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), f(X, this, Z).call(this, o), c.held?.others === void 0 && np(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var rh = globalThis, ih = rh[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function ah(e) {
	let t = na(i(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = ih.get(t) ?? new tm({ gateway: t });
	return ih.set(t, n), n;
}
var oh = 1e4, sh = 4, ch = /* @__PURE__ */ new WeakMap(), lh = /* @__PURE__ */ new WeakMap(), uh = /* @__PURE__ */ new WeakMap(), dh = /* @__PURE__ */ new WeakMap(), fh = /* @__PURE__ */ new WeakSet(), ph = class {
	constructor(e) {
		_(this, fh), v(this, "region", c("div", "status")), d(this, ch, c("span", "message")), d(this, lh, void 0), d(this, uh, void 0), d(this, dh, 0), m(lh, this, e), this.region.setAttribute("role", "status"), this.region.append(p(ch, this));
	}
	say(e) {
		if (clearTimeout(p(uh, this)), p(dh, this) && cancelAnimationFrame(p(dh, this)), p(ch, this).textContent = "", !e) return p(ch, this).removeAttribute("popover");
		m(uh, this, setTimeout(() => this.say(""), oh)), "showPopover" in p(ch, this) && getComputedStyle(p(ch, this)).position === "fixed" && f(fh, this, mh).call(this), p(ch, this).textContent = e;
	}
};
function mh() {
	let e = p(ch, this);
	if (m(dh, this, requestAnimationFrame(() => f(fh, this, mh).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = p(lh, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - sh);
	e.style.setProperty("--x", `${Math.max(sh, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var hh = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", gh = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, _h = /* @__PURE__ */ new Set(), eg, tg = /* @__PURE__ */ new WeakMap(), ng = /* @__PURE__ */ new WeakMap(), rg = /* @__PURE__ */ new WeakMap(), ig = /* @__PURE__ */ new WeakMap(), ag = /* @__PURE__ */ new WeakMap(), og = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakMap(), dg = /* @__PURE__ */ new WeakMap(), fg = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), pg = class extends ec {
	constructor(...e) {
		super(...e), _(this, $), d(this, tg, void 0), d(this, ng, void 0), d(this, rg, void 0), d(this, ig, {}), d(this, ag, {}), d(this, og, !1), d(this, sg, {}), d(this, Q, {}), d(this, cg, !1), d(this, lg, !1), d(this, ug, void 0), d(this, dg, void 0), d(this, fg, void 0);
	}
	static get viewer() {
		return eg;
	}
	static set viewer(e) {
		eg = e;
		for (let e of _h) f($, e, _g).call(e);
	}
	get viewer() {
		return p(tg, this) ? p(tg, this) : eg && !((e) => [...ih.values()].includes(e))(eg) || this.gateway === null ? eg : ah(this.gateway);
	}
	set viewer(e) {
		e !== p(tg, this) && (m(tg, this, e), f($, this, _g).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		m(ng, this, e), u(this, "video", e);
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
		]), p(rg, this) ?? m(rg, this, f($, this, hg).call(this)), _h.add(this), f($, this, e_).call(this);
	}
	disconnectedCallback() {
		_h.delete(this), f($, this, _g).call(this);
	}
	formDisabledCallback() {
		p(rg, this) && (p(rg, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		p(cg, this) || (e === "disabled" && !ne(n) && (this.disabled = !1), e === "pressed" && (p(ag, this).liked = m(og, this, ne(n))), e === "total" && (p(ag, this).total = ie(n)), f($, this, _g).call(this));
	}
	focus(e) {
		p(rg, this)?.button.focus(e);
	}
};
function mg() {
	return te(this, p(ng, this));
}
function hg() {
	let e = c("button", "button"), t = {
		button: e,
		heart: l(),
		label: c("span", "label"),
		count: c("span", "count"),
		message: new ph(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => f($, this, r_).call(this, e), a(this, hh, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || f($, this, r_).call(this, t);
	}), t;
}
function gg() {
	let { button: e, label: t } = p(rg, this);
	t.textContent = this.getAttribute("label") || "Like", u(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function _g() {
	p(lg, this) || (m(lg, this, !0), queueMicrotask(() => {
		m(lg, this, !1), f($, this, e_).call(this);
	}));
}
function e_() {
	let e = p(dg, this);
	if (p(fg, this)?.call(this), m(dg, this, m(fg, this, void 0)), !_h.has(this)) return e && m(sg, this, {
		liked: p(Q, this).liked,
		total: p(Q, this).total
	}), e?.();
	let [t, n, r, i] = [
		mg.call(f($, this)),
		this.viewer,
		p(ig, this),
		t_.call(f($, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? p(ag, this) : {
		...p(sg, this),
		...p(ag, this)
	};
	p(ag, this).total !== void 0 && (o.liked ??= p(og, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && p(Q, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || f($, this, a_).call(this, ""), m(ig, this, {
		id: t,
		viewer: n
	}), m(sg, this, o), m(ag, this, {}), f($, this, gg).call(this), this.formDisabledCallback(), f($, this, n_).call(this, s ? p(Q, this) : o), t !== void 0 && n && (m(dg, this, n.follow(t, (e) => f($, this, n_).call(this, e), {
		count: i,
		live: !re(this, "live"),
		initial: o
	})), i && m(fg, this, le(this, () => n.counter.prefer(t)))), e?.();
}
function t_() {
	return !re(this, "count");
}
function n_(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = p(rg, this), te = p(Q, this);
	m(Q, this, e), u(c, "aria-pressed", !!t), u(l, "fill", t ? "currentColor" : "none"), ee.textContent = t_.call(f($, this)) ? oe(this, n) : "", m(cg, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) u(this, e, n ? "" : null);
	u(this, "error", s?.message), this.hasAttribute("tabindex") || (this.tabIndex = 0), m(cg, this, !1);
	let ne = !t != !te.liked;
	(ne || !a != !te.delayed) && f($, this, a_).call(this, a ? f($, this, i_).call(this, "delayed") : ""), ne && te.pending && !i && s && "kind" in s && f($, this, a_).call(this, f($, this, i_).call(this, s.kind)), s && s.message !== te.error?.message && ue(this, s);
}
function r_(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), p(lg, this) && f($, this, e_).call(this);
	let { id: t, viewer: n } = p(ig, this);
	if (f($, this, a_).call(this, p(Q, this).delayed ? f($, this, i_).call(this, "delayed") : ""), t === void 0 || !n) return f($, this, n_).call(this, {
		...p(Q, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(p(ug, this)?.id !== t || p(ug, this).ended) && m(ug, this, {
		id: t,
		before: p(Q, this).liked
	});
	let r = p(ug, this);
	m(sg, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === mg.call(f($, this)) && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && is("warn", i), n === "failed" && p(Q, this).signedOut && ue(this, e), f($, this, a_).call(this, f($, this, i_).call(this, n)));
	});
}
function i_(e) {
	return this.getAttribute(`${e}-text`) ?? gh[e];
}
function a_(e) {
	p(rg, this).message.say(e);
}
v(pg, "observedAttributes", [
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
]), v(pg, "formAssociated", !0);
// client/src/button.ts
var o_ = e("like-button", pg), 
// client/src/embed-button.ts
s_ = import.meta.url;
o_.viewer ??= ah(new URL(".", s_).href);
export { o_ as LikeButtonElement, C as LikeError, tm as Viewer };
