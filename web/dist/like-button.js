// client/src/attempt.ts
function l(e) {
	try {
		return e();
	} catch {}
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function _t(e) {
	"@babel/helpers - typeof";
	return _t = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, _t(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function T(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (_t(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (_t(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return _t(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/like-error.ts
var E = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), T(this, "kind", void 0), T(this, "retryAfter", void 0), T(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, i = (e, t) => Object.assign(new E("refused", `the like was not counted${e ? `: the viewer is at the ${e} limit` : ""}`, t), e && { limit: e }), a = (e) => e?.kind === "ticket", 
// client/src/log.ts
o = /* @__PURE__ */ new Set();
function s(e, t, ...n) {
	o.has(String(t)) || (o.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var c = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function ee(e, t, ...n) {
	let r = l(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => ne(e)) : ne(e);
}
var te = 30;
function ne(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > te) && s("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function u(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function re() {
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
function ie(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function d(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ae = (e) => e !== null && e !== "false", oe = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), se = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ce(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ce(e.getRootNode().host));
	return l(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function le(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ce(e), ae(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var ue = /* @__PURE__ */ new WeakMap(), de;
function fe(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return de ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) ue.get(t)?.(n);
	}, { rootMargin: "25%" }), ue.set(e, r), de.observe(e), () => {
		de.unobserve(e), ue.delete(e), r(!1);
	};
}
function pe(e, t, n) {
	if (d(e, "needs-ticket", a(t) ? "" : null), !a(t) || t === n) return;
	let r = { video: e.getAttribute("video") };
	queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
		bubbles: !0,
		composed: !0,
		detail: r
	})));
}
function me(e, t, n) {
	let { message: r } = t;
	d(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: r,
		cancelable: !0
	})) && (s("error", t), n && s("warn", n));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function he(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	he(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function p(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function m(e, t) {
	return e.get(p(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function h(e, t, n) {
	return e.set(p(e, t), n), n;
}
// client/src/backoff.ts
var ge = 5e3, _e = 6e4;
function et({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var tt = /* @__PURE__ */ new WeakMap(), nt = /* @__PURE__ */ new WeakMap(), rt = class {
	constructor() {
		f(this, tt, 0), f(this, nt, 0);
	}
	get waits() {
		return Date.now() < m(nt, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? et(e.cause) : 0;
		h(nt, this, Date.now() + Math.max(r, Math.min(ge * (2 ** (h(tt, this, (t = m(tt, this), n = t++, t)), n) - 1), _e)));
	}
	worked() {
		h(tt, this, h(nt, this, 0));
	}
}, 
// client/src/ids.ts
it = 128, at = (e) => typeof e == "object" && e ? [...e] : [e], ot = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function st(e, t) {
	return at(e).flatMap((e) => {
		let n = ct(e);
		return n === void 0 ? [String(e)] : (t(ot(e, n), String(e)), []);
	});
}
function ct(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return ct(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > it ? `the id has ${t} bytes of UTF-8; the limit is ${it}` : void 0;
}
function g(e) {
	throw e;
}
var lt = 7e3;
function ut(e, t, n) {
	let r = e.some((e) => n?.(e)), i = [], a = 1e400;
	for (let o of e) {
		let e = dt(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? dt(n(o) ?? "").length + 1 : 0);
		(a + e > lt || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
	}
	return i;
}
var dt = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function ft(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => dt(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(dt).join(",")}`] : [],
		...r.map((e) => `id=${dt(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var _ = globalThis.document;
async function pt() {
	for (; _?.hidden;) await new Promise((e) => _.addEventListener("visibilitychange", e, { once: !0 }));
}
async function mt(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var ht = 4, gt = 2, t = globalThis, en = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), tn = /* @__PURE__ */ new Map(), nn = /* @__PURE__ */ new Set(), rn, an = (e) => l(() => new URL(e, _?.baseURI).origin) ?? "";
function on({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? ht : gt, a = an(e), o = [...en.values()].filter((e) => an(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let c = tn.get(a);
	return c === void 0 ? (rn ??= l(sn), nn.add(n), !1) : !c.startsWith("http/1");
}
function sn() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = an(t);
			n === "fetch" && tn.set(e, r || tn.get(e) || "");
		}
		let t = [...nn];
		nn.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function v(e, t) {
	he(e, t), t.add(e);
}
var cn = /* @__PURE__ */ new WeakMap(), ln = /* @__PURE__ */ new WeakSet(), un = class extends EventTarget {
	constructor(e) {
		super(), v(this, ln), T(this, "readyState", 0), T(this, "onerror", void 0), f(this, cn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		p(ln, this, dn).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, m(cn, this).abort();
	}
};
async function dn(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: m(cn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) p(ln, this, fn).call(this, e);
	}
}
function fn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var pn = 20, mn = 5e3, hn = 3e4, gn = 2, _n = () => !!l(() => navigator.serviceWorker.controller), er = (e) => JSON.parse(e.data), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakSet(), ur = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), fr = class {
	constructor(e, t = 5e3) {
		v(this, lr), T(this, "works", !1), f(this, tr, void 0), f(this, nr, void 0), f(this, rr, new rt()), f(this, ir, !1), f(this, ar, void 0), f(this, or, 1e400), f(this, sr, void 0), f(this, cr, void 0), f(this, ur, () => {
			m(ir, this) && this.open();
		}), f(this, dr, () => {
			h(sr, this, void 0);
			let e = m(tr, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(dr, this)), e && _?.addEventListener("visibilitychange", m(dr, this)), e && !_?.hidden) return m(tr, this).begin();
			p(lr, this, pr).call(this), clearTimeout(m(cr, this)), h(cr, this, void 0), m(tr, this).end?.();
		}), h(tr, this, e), h(nr, this, t);
	}
	get opened() {
		return m(cr, this) !== void 0;
	}
	update() {
		m(sr, this) ?? h(sr, this, setTimeout(m(dr, this), pn));
	}
	open() {
		p(lr, this, pr).call(this), this.opened || this.pollLater();
		let e = m(tr, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: m(tr, this).lowPriority
		};
		h(ir, this, m(rr, this).waits || !on(t, m(ur, this)));
		let n = !m(ir, this) && l(() => ((e) => _n() ? new un(e) : new EventSource(e))(e));
		if (!n) return !1;
		h(ar, this, n), en.set(this, t), h(or, this, Date.now() + hn);
		let r = 1e400, i = () => h(or, this, Date.now() + gn * r);
		n.addEventListener("heartbeat", (e) => {
			r = er(e).every, i();
		});
		for (let [e, t] of Object.entries(m(tr, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, m(rr, this).worked(), i(), t(er(e));
		});
		return n.onerror = () => {
			_n() && n.close(), n.readyState === 2 && m(rr, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, h(or, this, Date.now() + hn);
		}, !0;
	}
	pollLater(e = m(nr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(cr, this)), h(cr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(or, this);
			e && this.works && m(tr, this).silent?.(), (e || m(ir, this) || m(ar, this)?.readyState === 2 || Date.now() > t + mn) && this.open(), m(tr, this).poll();
		}, e));
	}
};
function pr() {
	m(ar, this)?.close(), h(ar, this, void 0), en.delete(this), h(ir, this, !1), h(or, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var mr = 100, hr = 5e3, y = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), ri = /* @__PURE__ */ new WeakMap(), ii = /* @__PURE__ */ new WeakMap(), ai = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakSet(), ci = class {
	constructor(e) {
		v(this, x), f(this, y, void 0), f(this, gr, /* @__PURE__ */ new Map()), f(this, b, void 0), f(this, _r, new rt()), f(this, ei, /* @__PURE__ */ new Set()), f(this, ti, /* @__PURE__ */ new Set()), f(this, ni, /* @__PURE__ */ new Set()), f(this, ri, /* @__PURE__ */ new Map()), f(this, ii, 0), f(this, ai, void 0), f(this, oi, !1), f(this, si, 0), h(y, this, e), h(b, this, new fr({
			wanted: () => pi.call(p(x, this)),
			begin: () => p(x, this, ui).call(this),
			end: () => this.end(),
			url: () => (h(ri, this, new Map([...m(ni, this)].map((t) => [t, e.tickets.of(t, "see")]))), m(ni, this).size > 0 ? e.url([...m(ni, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(x, this, gi).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, "see", m(ri, this).get(n), "it has expired");
				}
			},
			silent: () => this.fresh(!0),
			poll: () => p(x, this, hi).call(this, (e) => !m(b, this).works || !m(ni, this).has(e))
		})), e.tickets.listen((e) => p(x, this, li).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(st(e, (e, t) => a.push(setTimeout(() => ra(i, e, t)))));
		for (let e of o) {
			let n = m(gr, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(gr, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), m(y, this).tickets.hides(e) && a.push(setTimeout(() => p(x, this, li).call(this, e)));
		}
		let s = [...o].map((e) => m(y, this).tickets.keep(e));
		return m(b, this).update(), () => {
			for (let e of s) e();
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = m(gr, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && m(gr, this).delete(e);
			}
			m(b, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return m(ti, this).add(t), p(x, this, fi).call(this, mr), () => void m(ti, this).delete(t);
	}
	end() {
		clearTimeout(m(ai, this)), h(ai, this, void 0), h(ii, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => m(y, this).tickets.hides(e)) || m(_r, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(y, this).cachedFor), r = m(si, this);
		for (let t of e) m(ei, this).add(t);
		try {
			var i;
			let r = await m(y, this).counts(e, (e, t) => p(x, this, _i).call(this, e, t), t);
			return m(_r, this).worked(), h(si, this, (i = m(si, this), ++i)), p(x, this, gi).call(this, r, n), pi.call(p(x, this)) || m(b, this).update(), !r.stale && !e.some((e) => m(y, this).tickets.hides(e));
		} catch (t) {
			m(_r, this).failed(t), !m(b, this).works && r === m(si, this) && this.fresh(!0);
			for (let n of e) p(x, this, _i).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(ei, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(oi, this) && (h(oi, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(gr, this).values()) e.likes && p(x, this, ea).call(this, e, e.likes);
	}
};
function li(e) {
	let { tickets: t } = m(y, this), n = m(gr, this).get(e);
	if ((t.hides(e) || t.of(e, "see") !== m(ri, this).get(e)) && m(ni, this).delete(e), !n) return;
	t.hides(e) && (n.cutOff = !0, n.likes && p(x, this, ea).call(this, n, n.likes));
	let r = t.errorOf(e, "see");
	for (let t of [...n.followers]) r ? ra(t, r, e) : t.told.delete(e);
	m(b, this).update();
}
function ui() {
	let e = !m(b, this).opened;
	p(x, this, di).call(this), p(x, this, hi).call(this, () => e);
}
function di() {
	let { opened: e } = m(b, this), t = new Set([...m(ti, this)].map(({ id: e }) => e)), n = p(x, this, mi).call(this, na), r = m(y, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(ni, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(ni, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ii, this)) return p(x, this, fi).call(this, Math.min(m(ii, this) - Date.now(), hr));
		h(ii, this, Date.now() + hr);
	}
	h(ni, this, new Set(r)), m(b, this).open();
}
function fi(e) {
	m(b, this).opened && (m(ai, this) ?? h(ai, this, setTimeout(() => {
		h(ai, this, void 0), p(x, this, di).call(this);
	}, e)));
}
function pi() {
	return p(x, this, mi).call(this, (e) => na(e) || ta(e)).length > 0;
}
function mi(e) {
	return [...m(gr, this)].flatMap(([t, n]) => !m(y, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function hi(e) {
	let t = p(x, this, mi).call(this, (t, n) => !m(ei, this).has(n) && (ta(t) || na(t) && e(n)));
	this.read(t, m(b, this).works && t.some((e) => m(ni, this).has(e)));
}
function gi({ videos: e, stale: t = m(oi, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(b, this).works ? m(oi, this) : t, n);
	for (let t of e) {
		let e = m(gr, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= m(y, this).tickets.hides(t.id), p(x, this, ea).call(this, e, t));
	}
}
function _i(e, t) {
	let n = m(gr, this).get(t);
	if (n && !n.likes && !m(y, this).tickets.hides(t)) for (let r of [...n.followers]) ra(r, e, t);
}
function ea(e, t) {
	let n = this.shown({
		...t,
		stale: m(oi, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ta = ({ likes: e, cutOff: t }) => !e || !!t, na = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ra({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ia = ({ from: e, to: t }) => e || t ? "now" : "both", aa = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function oa(e) {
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
var sa = 1e4, ca = 35e3;
async function la(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? sa : ca)
		});
	} catch {
		let t = `COUNTER_${r ? "GATEWAY" : "API"}_ORIGINS`, n = globalThis.location?.protocol === "file:" ? "a file: serve this page over HTTP" : `this page's origin (${t})`;
		throw new E("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new E(s?.refused ? "ticket" : "failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : et(i), o);
}
var ua = (e) => new Promise((t, n) => {
	let r = setTimeout(n, sa, "the function did not answer in time");
	(async () => e())().then(t, n).finally(() => clearTimeout(r));
}), da = (e) => String(e).replace(/\/+$/, ""), fa = (e) => `/likes/${encodeURIComponent(e)}`, pa = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/tickets.ts
ma = [
	"see",
	"like",
	"hearts"
], ha = {
	see: /^[\dsh]/,
	like: /^[\dl]/,
	hearts: /^h/
}, ga = (e, t) => ha[t].test(e), _a = (e) => /^[a-z]?\d{1,20}\.[^\s,<]{1,64}$/.test(e), eo = (e) => 1e3 * Number(/\d+/.exec(e)) || 1e400, to = /* @__PURE__ */ new WeakMap(), no = /* @__PURE__ */ new WeakSet(), ro = class {
	constructor() {
		v(this, no), T(this, "videos", /* @__PURE__ */ new Map()), f(this, to, /* @__PURE__ */ new Set()), T(this, "supplied", /* @__PURE__ */ new Set()), T(this, "renewal", void 0);
	}
	askAgain() {
		for (let { needs: e } of this.videos.values()) for (let t of e.values()) t.state === "denied" && (t.state = "unmet");
		this.renewal?.plan();
		for (let e of this.supplied) e();
	}
	offer(e, t) {
		let n = t?.trim();
		if (!n) return;
		if (!_a(n)) return s("warn", `like counter: a ticket is ignored, since it lacks the form EXPIRY.MAC: ${n.slice(0, 20)}…`);
		let r = p(no, this, io).call(this, e);
		if (r.bad.has(n) || r.good.includes(n)) return;
		r.good = [n, ...r.good].sort((e, t) => eo(t) - eo(e) || 0), this.renewal?.plan();
		let i = [...r.needs.keys()].filter((t) => this.of(e, t));
		for (let e of i) r.needs.delete(e);
		i.length > 0 && this.tell(e);
		for (let t of this.supplied) t(e);
	}
	of(e, t) {
		return this.videos.get(e)?.good.find((e) => ga(e, t));
	}
	refuse(e, t, n, r) {
		let i = p(no, this, io).call(this, e);
		if (i.bad.add(n), i.good = i.good.filter((e) => e !== n), !this.of(e, t) && !i.needs.has(t)) {
			let a = new E("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${r}`, void 0, 403);
			i.needs.set(t, {
				error: a,
				state: this.renewal ? "asked" : "unmet"
			}), this.renewal?.refused(i, n);
		}
		this.tell(e);
	}
	async spend(e, t, n, r) {
		let i = this.of(e, t);
		try {
			if (!this.lackOf(e, t)) return await n(i);
		} catch (n) {
			if (!a(n)) throw n;
			this.refuse(e, t, i, n.message.replace("like counter: ", ""));
		}
		let o = this.lackOf(e, t);
		throw o && (!r || this.denies(e, t)) ? o : new E("ticket", `video ${JSON.stringify(e)} waits for a new ticket`, 0, 403);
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
		let [n, r] = [p(no, this, io).call(this, e), () => t?.()];
		return n.users.add(r), this.renewal?.plan(), () => {
			n.users.delete(r) && (n.users.size + n.good.length + n.bad.size === 0 && this.videos.delete(e), this.renewal?.plan());
		};
	}
	listen(e) {
		return m(to, this).add(e), () => void m(to, this).delete(e);
	}
	tell(e) {
		for (let t of [...m(to, this), ...p(no, this, io).call(this, e).users]) t(e);
	}
};
function io(e) {
	let t = this.videos.get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set(),
		needs: /* @__PURE__ */ new Map(),
		users: /* @__PURE__ */ new Set()
	};
	return this.videos.set(e, t), t;
}
// client/src/gateway.ts
var ao = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
});
async function oo(e) {
	let { detail: t, refused: n } = await e.json().catch(() => ({}));
	return Object.assign(Error(`like counter: ${t ?? `the gateway answered ${e.status}`}`, { cause: e }), {
		detail: t,
		refused: n
	});
}
var so = (e) => e.toISOString?.() ?? String(e), co = /* @__PURE__ */ new WeakMap(), lo = /* @__PURE__ */ new WeakMap(), uo = /* @__PURE__ */ new WeakMap(), fo = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakSet(), po = class {
	constructor(e = "", t = 200, n) {
		v(this, S), T(this, "tickets", new ro()), f(this, co, void 0), f(this, lo, void 0), f(this, uo, void 0), f(this, fo, (e) => this.tickets.of(e, "see")), h(co, this, da(e)), h(lo, this, t), h(uo, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = g) {
		let n = st(e, t), r = await p(S, this, mo).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.lackOf(e, "see") ?? ot(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ao(r)
		};
	}
	async history(e, t = {}) {
		st([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(S, this, ho).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: m(fo, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return st([e], g), p(S, this, ho).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: m(fo, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return oa(await p(S, this, ho).call(this, "videos/trending", {
			...e,
			window: aa(e),
			of: ia(e)
		}));
	}
	async totals(e, t) {
		let n = await p(S, this, mo).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ao(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(S, this, go).call(this, `${t}/stream?${ft(e, m(fo, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return p(S, this, go).call(this, "videos/trending/stream", {
			window: aa(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ia(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ut(e, m(lo, this), m(fo, this));
	}
};
async function mo(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, m(fo, this).call(this, e)]));
		try {
			r.push(await p(S, this, ho).call(this, `${e}?${ft(i, m(fo, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, "see", t.get(e), e === s[0] ? o : "it is missing, wrong or expired");
			r.push(...await p(S, this, mo).call(this, e, i, n));
		}
	}
	return r;
}
async function ho(e, t) {
	let n = m(uo, this), r = {
		...l(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(sa)
	}, i = await fetch(p(S, this, go).call(this, e, t), r);
	if (i.ok) return mt(i);
	throw await oo(i);
}
function go(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, so(t)]]);
	return `${m(co, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var _o = 1e3, es = /* @__PURE__ */ new WeakMap(), ts = /* @__PURE__ */ new WeakMap(), ns = /* @__PURE__ */ new WeakMap(), rs = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), is = class {
	constructor(e) {
		v(this, w), f(this, es, void 0), f(this, ts, /* @__PURE__ */ new Set()), f(this, ns, new fr({
			wanted: () => m(ts, this).size > 0,
			begin: () => p(w, this, as).call(this),
			end: () => p(w, this, os).call(this),
			url: () => m(es, this).url,
			events: {
				feed_state: ({ stale: e }) => p(w, this, ls).call(this, e),
				trending: (e) => p(w, this, cs).call(this, e)
			},
			silent: () => p(w, this, ls).call(this, !0),
			poll: () => void p(w, this, ss).call(this),
			lowPriority: !0
		})), f(this, rs, new rt()), f(this, C, void 0), h(es, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(C, this) && t(m(C, this)), m(ts, this).add(t), m(ns, this).update(), () => {
			m(ts, this).delete(t), m(ns, this).update();
		};
	}
};
function as() {
	m(ns, this).opened || m(ns, this).pollLater(m(ns, this).open() ? _o : 0);
}
function os() {
	m(ts, this).size === 0 && h(C, this, void 0);
}
async function ss() {
	if (m(ns, this).works && m(C, this) || m(rs, this).waits) return;
	let e = m(C, this);
	try {
		let t = await m(es, this).request();
		m(rs, this).worked(), m(ns, this).opened && (!m(ns, this).works || m(C, this) === e) && p(w, this, us).call(this, t);
	} catch (e) {
		m(rs, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && s("error", n), m(ns, this).works || p(w, this, ls).call(this, !0);
	}
}
function cs(e) {
	p(w, this, us).call(this, oa(e));
}
function ls(e) {
	m(C, this) && p(w, this, us).call(this, {
		...m(C, this),
		stale: e
	});
}
function us({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(C, this))) {
		h(C, this, r);
		for (let e of [...m(ts, this)]) e(r);
	}
}
// client/src/windows.ts
var ds = {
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
}, fs = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakMap(), hs = class extends ci {
	constructor(...e) {
		super(...e), f(this, ps, -1e400), f(this, ms, void 0);
	}
	fresh(e, t) {
		!e && t && h(ps, this, Math.max(m(ps, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(ps, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(ms, this) ?? h(ms, this, setTimeout(() => {
			h(ms, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(ms, this)), h(ms, this, void 0);
	}
}, 
// client/src/index.ts
gs = (e) => console.error(e), _s = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), ec = /* @__PURE__ */ new WeakMap(), tc = /* @__PURE__ */ new WeakMap(), nc = /* @__PURE__ */ new WeakMap(), rc = /* @__PURE__ */ new WeakMap(), ic = /* @__PURE__ */ new WeakSet(), ac = class extends po {
	constructor(...e) {
		super(...e), v(this, ic), f(this, ec, new hs({
			counts: (e, t) => p(ic, this, oc).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: ds,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, tc, new ci({
			counts: (e, t, n) => p(ic, this, sc).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...ds,
				totals: _s
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(nc, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, nc, !0), f(this, rc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = gs) {
		return m(ec, this).follow(e, t, n);
	}
	followTotals(e, t, n = gs, { live: r = !0 } = {}) {
		return m(tc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(tc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(ec, this), m(tc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = m(rc, this).get(n) ?? new is(i);
		return m(rc, this).set(n, a), a.follow(t);
	}
};
async function oc(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(fs)
	};
}
async function sc(e, t, n) {
	try {
		if (m(nc, this)) return _s(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(ic, this, oc).call(this, e, t);
	return h(nc, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, cc = n[Symbol.for("like-counter 3")] ??= /* @__PURE__ */ new Map();
function lc(e) {
	let t = da(e), n = cc.get(t) ?? new ac(t);
	return cc.set(t, n), n;
}
// client/src/no-gateway.ts
var uc = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), dc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/video-element.ts
fc = /* @__PURE__ */ new WeakMap(), pc = class extends c {
	constructor(...e) {
		super(...e), f(this, fc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(fc, this, e), d(this, "video", e);
	}
	get ticket() {
		return this.getAttribute("ticket");
	}
	set ticket(e) {
		d(this, "ticket", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		d(this, "gateway", e);
	}
	get videoId() {
		let e = this.video || void 0;
		return e === String(m(fc, this)) ? m(fc, this) ?? e : e;
	}
}, 
// client/src/like-counter-element.ts
mc, hc = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", gc = ({ cause: e, name: t }) => e instanceof Response ? uc(e.status) : t !== "Error", _c = /* @__PURE__ */ new WeakMap(), el = /* @__PURE__ */ new WeakMap(), tl = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakSet(), r = class extends pc {
	constructor(...e) {
		super(...e), v(this, rl), f(this, _c, void 0), f(this, el, {}), f(this, tl, {}), f(this, nl, void 0);
	}
	connectedCallback() {
		ie(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || ee(this, hc, re(), u("span", "count"), document.createElement("i")), p(rl, this, il).call(this);
	}
	disconnectedCallback() {
		m(_c, this)?.call(this), h(_c, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(nl, this, se(n)), m(_c, this) && (e === "video" || e === "gateway" || e === "live" ? p(rl, this, il).call(this) : e === "ticket" ? p(rl, this, al).call(this) : n !== t && p(rl, this, ol).call(this, m(tl, this)));
	}
};
function il() {
	m(_c, this)?.call(this);
	let e = this.videoId, t = da(this.gateway ?? mc.gatewayOf(this)), n = lc(t), r = m(el, this);
	h(el, this, {
		id: e,
		counter: n
	}), p(rl, this, al).call(this), r.id !== void 0 && e !== r.id && h(nl, this, void 0), p(rl, this, ol).call(this, e === r.id && n === r.counter ? m(tl, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => p(rl, this, ol).call(this, e), (e) => {
		p(rl, this, ol).call(this, {
			...m(tl, this),
			stale: (m(tl, this).total ?? m(nl, this)) !== void 0,
			error: e
		}), me(this, e, gc(e) ? dc(t) : void 0);
	}, { live: !oe(this, "live") }), a = e === void 0 ? void 0 : fe(this, () => n.prefer(e));
	h(_c, this, () => {
		i(), a?.();
	});
}
function al() {
	queueMicrotask(() => {
		let { id: e, counter: t } = m(el, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function ol(e) {
	pe(this, e.error, m(tl, this).error);
	let { total: t = m(nl, this), stale: n, error: r } = h(tl, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = le(this, t), a.textContent = t === void 0 ? "" : ` ${p(rl, this, sl).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function sl(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ce(this)).select(e)}`) ?? t;
}
mc = r, T(r, "observedAttributes", [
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
]), T(r, "gatewayOf", () => "");
// client/src/renewal.ts
function cl(e, t) {
	let { tickets: n } = typeof e == "object" && "tickets" in e ? e : lc(String(e));
	n.renewal = new iu(n, t), n.askAgain();
}
var ll = 50, ul = 3e5, dl = 1e4, fl = {
	first: 1e3,
	last: 6e4
}, pl = /* @__PURE__ */ new WeakMap(), ml = /* @__PURE__ */ new WeakMap(), hl = /* @__PURE__ */ new WeakMap(), gl = /* @__PURE__ */ new WeakMap(), _l = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakMap(), tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakMap(), ru = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), iu = class {
	constructor(e, t) {
		v(this, D), f(this, pl, void 0), f(this, ml, void 0), f(this, hl, /* @__PURE__ */ new WeakMap()), f(this, gl, .2 + .8 * Math.random()), f(this, _l, 0), f(this, eu, 0), f(this, tu, !1), f(this, nu, !1), f(this, ru, void 0), h(pl, this, e), h(ml, this, t), _ && (_.addEventListener("visibilitychange", () => this.plan()), addEventListener("online", () => {
			h(eu, this, 0);
			for (let t of e.videos.values()) p(D, this, cu).call(this, t).notBefore = 0;
			this.plan();
		}));
	}
	refused(e, t) {
		let n = p(D, this, cu).call(this, e);
		Date.now() - n.answered < dl && !function(e, t) {
			let n = Date.now();
			return !!e && n - t >= fl.first && t < eo(e) && eo(e) < n + fl.first;
		}(t, n.answered) ? p(D, this, du).call(this, n) : n.failures = 0, t && eo(t) < 1e400 && h(_l, this, Math.max(m(_l, this), eo(t))), this.plan();
	}
	plan() {
		m(nu, this) || (h(nu, this, !0), p(D, this, au).call(this, ll));
	}
	async fetch(e) {
		let t = await ua(() => m(ml, this).call(this, [...e])).then(hu).catch((e) => {
			s("warn", `like counter: no new tickets: ${String(e)}`);
		});
		return t ? e.map((e) => [t.get(e) || []].flat().map((e) => String(e).trim())) : void 0;
	}
};
function au(e) {
	clearTimeout(m(ru, this)), e < 1e400 && h(ru, this, setTimeout(() => p(D, this, ou).call(this), Math.min(e, fl.last)));
}
function ou() {
	if (h(nu, this, !1), m(tu, this) || m(pl, this).renewal !== this) return;
	let e = Date.now(), t = [...m(pl, this).videos].filter(([, e]) => e.users.size > 0 && !pu(e)), n = t.reduce((e, [, t]) => Math.min(e, p(D, this, su).call(this, t)), 1e400);
	if (n > e) return p(D, this, au).call(this, n - e);
	let r = Math.max(e, m(_l, this)) + ul;
	h(_l, this, 0), p(D, this, lu).call(this, t.filter(([, e]) => fu(e).length > 0 || p(D, this, cu).call(this, e).expiry <= r));
}
function su(e) {
	let [t, { notBefore: n, ahead: r }] = [fu(e), p(D, this, cu).call(this, e)];
	return _?.hidden && t.every((e) => e === "see") ? 1e400 : Math.max(m(eu, this), n, t.length > 0 ? 0 : r);
}
function cu(e) {
	let t = m(hl, this).get(e) ?? {
		expiry: 0,
		ahead: 1e400,
		notBefore: 0,
		answered: -1e400,
		failures: 0
	};
	m(hl, this).set(e, t);
	let n = ma.flatMap((t) => e.good.find((e) => ga(e, t)) ?? []), r = n.length > 0 ? Math.min(...n.map(eo)) : 0;
	if (r === t.expiry) return t;
	let i = r - Date.now();
	return Object.assign(t, {
		expiry: r,
		ahead: i > dl ? r - m(gl, this) * Math.min(i / 4, ul) : 1e400
	});
}
async function lu(e) {
	h(tu, this, !0);
	let t = await this.fetch(e.map(([e]) => e));
	h(eu, this, 0);
	for (let [n, [r, i]] of e.entries()) {
		let e = p(D, this, cu).call(this, i), a = t?.[n];
		p(D, this, uu).call(this, r, i, a) ? Object.assign(e, {
			ahead: 1e400,
			notBefore: 0,
			answered: a.length > 0 ? Date.now() : -1e400
		}) : p(D, this, du).call(this, e), t || h(eu, this, Math.max(m(eu, this), e.notBefore));
	}
	h(tu, this, !1), this.plan();
}
function uu(e, t, n) {
	for (let r of n ?? []) {
		if (m(pl, this).offer(e, r), t.good.includes(r)) for (let e of t.good) mu(r, e) && t.bad.add(e);
		t.good = t.good.filter((e) => !t.bad.has(e));
	}
	let r = !!n?.every(_a);
	for (let e of fu(t)) t.needs.get(e).state = r && !n.some((t) => ga(t, e)) ? "denied" : "unmet";
	return t.needs.size > 0 && m(pl, this).tell(e), r && fu(t).length === 0;
}
function du(e) {
	e.notBefore = Date.now() + Math.min(fl.first * 2 ** e.failures++, fl.last) * (1 + m(gl, this) / 2);
}
var fu = ({ needs: e }) => [...e].flatMap(([e, { state: t }]) => t === "denied" ? [] : [e]), pu = (e) => e.needs.size > 0 && e.good.length + fu(e).length === 0, mu = (e, t) => eo(t) < eo(e) && ma.every((n) => ga(e, n) || !ga(t, n));
function hu(e) {
	if (Object.prototype.toString.call(e) !== "[object Object]") throw Error("the function must return an object with tickets by id");
	return new Map(Object.entries(e));
}
r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var gu = 6e4, _u = 5e3, ed = {
	first: 500,
	last: 3e4
}, td = 3e3, nd = 6e4, rd = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), fd = /* @__PURE__ */ new WeakMap(), pd = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), hd = /* @__PURE__ */ new WeakMap(), gd = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakSet(), _d = class e {
	constructor(e) {
		v(this, P), f(this, rd, void 0), f(this, O, void 0), f(this, k, void 0), f(this, A, 0), f(this, j, "idle"), f(this, id, void 0), f(this, M, void 0), f(this, ad, void 0), f(this, od, void 0), f(this, N, []), f(this, sd, 0), f(this, cd, 0), f(this, ld, !1), f(this, ud, 1e400), f(this, dd, 0), f(this, fd, 0), f(this, pd, 0), f(this, md, []), f(this, hd, void 0), f(this, gd, void 0), h(rd, this, e);
	}
	get liked() {
		return m(j, this) === "await" ? m(id, this).liked : m(j, this) === "write" ? m(k, this).liked : m(O, this);
	}
	get pending() {
		return m(j, this) !== "idle";
	}
	get unsent() {
		return m(j, this) === "write" && m(k, this).until ? m(k, this) : void 0;
	}
	get trace() {
		return {
			at: m(A, this),
			liked: this.liked,
			receipts: m(N, this),
			unanswered: m(j, this) === "write" || m(j, this) === "await"
		};
	}
	get watch() {
		let e = m(j, this) !== "write" && m(k, this)?.until;
		return {
			at: m(A, this),
			click: e ? m(k, this) : void 0,
			lost: m(md, this)
		};
	}
	get delayed() {
		return m(j, this) === "write" && m(ld, this);
	}
	get slowAt() {
		return m(j, this) === "write" && !m(ld, this) ? m(ud, this) : 1e400;
	}
	get clickError() {
		return m(hd, this);
	}
	get readError() {
		return m(gd, this);
	}
	get due() {
		return m(M, this) ? 1e400 : m(j, this) === "await" ? Math.max(m(dd, this), m(id, this).until) : m(j, this) === "write" ? m(sd, this) : m(dd, this);
	}
	busy(e) {
		return this.pending || m(md, this).some(({ until: t }) => e < t + _u);
	}
	assume(e) {
		m(O, this) ?? h(O, this, e);
	}
	press(e, t, n) {
		p(P, this, tf).call(this, {
			liked: e,
			at: Math.max(t, m(A, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		p(P, this, ef).call(this, e.at) && (n && p(P, this, rf).call(this, {
			...e,
			until: t + gu
		}), p(P, this, tf).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(j, this) !== "write" && p(P, this, ef).call(this, e)) {
			if (h(A, this, e), h(k, this, void 0), h(hd, this, void 0), h(N, this, [.../* @__PURE__ */ new Set([...m(N, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(j, this, "await"), h(id, this, {
					liked: t,
					at: e,
					until: n + _u
				}), p(P, this, rf).call(this, {
					liked: t,
					at: e,
					until: n + gu
				});
			} else h(O, this, t), h(j, this, m(N, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) p(P, this, rf).call(this, e);
		m(j, this) === "write" || e < m(A, this) || (e > m(A, this) && h(k, this, void 0), !t || e === m(A, this) && m(hd, this) || (h(A, this, e), m(k, this) ?? h(k, this, t)));
	}
	leave(e, t = !1) {
		if (m(j, this) !== "write") return;
		let n = m(k, this);
		if (t && m(M, this)?.click === n) return;
		m(M, this) && p(P, this, rf).call(this, {
			...m(M, this).click,
			until: e + gu
		});
		let r = m(md, this).some(({ liked: e }) => e !== n.liked), i = m(fd, this) === 0 && e >= m(cd, this);
		if (m(ad, this)?.liked !== n.liked && (r || i)) return p(P, this, rf).call(this, {
			...n,
			until: e + gu
		}), h(ad, this, n), n;
	}
	restored(t) {
		if (m(j, this) === "write" && !t) return this;
		let n = new e(m(rd, this));
		return h(O, n, this.liked), h(N, n, m(N, this)), this.pending && h(j, n, "verify"), n;
	}
	hurry() {
		h(sd, this, m(cd, this));
	}
	letGo() {
		m(k, this) && h(k, this, {
			liked: m(k, this).liked,
			at: m(k, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(od, this, void 0), h(dd, this, 0), t && m(N, this).push(t), n && p(P, this, rf).call(this, n), e && (m(M, this) && m(M, this).click.liked !== e.liked && (m(M, this).crossed = !0), e.at > m(A, this) || e.at === m(A, this) && (e.liked || !m(k, this)?.liked) ? (h(A, this, e.at), h(k, this, e), h(O, this, e.liked), h(hd, this, void 0), h(fd, this, 0), m(M, this) || h(j, this, "idle")) : m(k, this) && m(k, this).liked !== e.liked && p(P, this, of).call(this));
	}
	next(e) {
		var t;
		if (e >= this.slowAt && h(ld, this, !0), !(e < this.due)) return m(j, this) === "write" ? (h(fd, this, (t = m(fd, this), ++t)), h(ud, this, Math.min(m(ud, this), e + td)), h(ad, this, m(k, this)), h(M, this, {
			click: m(k, this),
			covers: m(N, this).length,
			crossed: !1
		}), { write: m(k, this) }) : (h(dd, this, 1e400), h(od, this, { after: m(N, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(M, this), o = n.liked === m(k, this).liked;
		if (h(M, this, void 0), h(ad, this, void 0), h(dd, this, h(pd, this, 0)), typeof e == "string") return h(ld, this, !1), h(ud, this, 1e400), m(N, this).splice(0, r, e), h(O, this, n.liked), o && !i && h(j, this, "verify"), {
			click: o ? m(k, this) : n,
			receipt: e
		};
		let { retryAfter: s = 1e400 } = e;
		a(e) || h(ld, this, !0);
		let c = t + s < (m(k, this).until ?? 0), l = o && !c && (s > nd || m(fd, this) >= 5);
		return (c || s <= nd) && (h(cd, this, t + s), h(sd, this, t + (l ? s : p(P, this, sf).call(this, m(fd, this), s)))), l && (h(ld, this, !1), h(j, this, "idle"), h(k, this, void 0), h(hd, this, e)), s < 1e400 && e.status !== 429 && !a(e) ? { lost: p(P, this, rf).call(this, {
			...n,
			until: t + gu
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(od, this) && (h(od, this, void 0), h(gd, this, t instanceof E ? t : void 0), t instanceof E ? p(P, this, af).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(O, this) ?? h(O, this, t.liked), p(P, this, af).call(this, 0, r)) : (h(pd, this, 0), m(N, this).shift(), t.abandoned && m(N, this).length === 0 && t.liked !== m(O, this) && h(hd, this, new E("failed", "the click could not be confirmed")), m(N, this).length === 0 ? p(P, this, nf).call(this, t.liked, t.limit, n, r) : h(dd, this, 0)), !0);
	}
};
function ef(e) {
	return e > m(A, this) || e === m(A, this) && m(j, this) === "await";
}
function tf(e) {
	h(A, this, e.at), h(k, this, e), h(fd, this, 0), this.hurry(), p(P, this, of).call(this);
}
function nf(e, t, n, r) {
	let a = m(k, this)?.liked === !e;
	h(O, this, e);
	let o = m(md, this).some((t) => t.liked === e && t.at <= m(A, this) && n < t.until + 6e4);
	if (h(md, this, m(md, this).filter(({ until: e }) => n < e)), a && o && (m(fd, this) < 5 || r < (m(k, this).until ?? 0))) return h(sd, this, Math.max(m(sd, this), r + p(P, this, sf).call(this, m(fd, this), 0))), p(P, this, of).call(this);
	a && !e && this.pending && h(hd, this, i(t)), a || h(fd, this, 0), m(md, this).some((t) => t.liked !== e) && h(dd, this, r + _u), h(j, this, "idle");
}
function rf(e) {
	return m(md, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || h(md, this, [...m(md, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function af(e, t) {
	var n;
	(h(pd, this, (n = m(pd, this), ++n)) >= 5 || e === void 0) && h(j, this, "idle"), e !== void 0 && h(dd, this, t + p(P, this, sf).call(this, m(pd, this), Math.min(e, nd)));
}
function of() {
	m(j, this) !== "write" && h(ud, this, 1e400), h(j, this, "write"), h(od, this, h(hd, this, void 0));
}
function sf(e, t) {
	return Math.max(t, Math.min(ed.first * 2 ** (e - 1), ed.last)) * (1 + m(rd, this).call(this) / 2);
}
// client/src/count.ts
var cf = 1e4, lf = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), uf = /* @__PURE__ */ new WeakMap(), df = /* @__PURE__ */ new WeakMap(), ff = /* @__PURE__ */ new WeakSet(), pf = class {
	constructor() {
		v(this, ff), f(this, lf, void 0), f(this, F, void 0), f(this, I, void 0), f(this, uf, !1), f(this, df, void 0);
	}
	get held() {
		return m(I, this) === void 0 ? void 0 : {
			others: m(F, this),
			until: m(I, this)
		};
	}
	get due() {
		return m(I, this) ?? 1e400;
	}
	hold(e) {
		m(F, this) ?? h(F, this, p(ff, this, mf).call(this, e) ?? m(df, this)?.others), h(I, this, 1e400);
	}
	mark(e) {
		m(df, this) ?? h(df, this, { others: m(F, this) ?? p(ff, this, mf).call(this, e) });
	}
	checked(e) {
		e && m(df, this) && this.hold(void 0), h(df, this, void 0);
	}
	resume({ others: e, until: t }) {
		m(F, this) ?? h(F, this, m(df, this)?.others), h(I, this, Math.max(m(I, this) ?? 0, t)), e !== void 0 && (h(F, this, Math.max(m(F, this) ?? e, e)), h(uf, this, !0));
	}
	release() {
		h(F, this, h(I, this, void 0)), h(uf, this, !1);
	}
	update(e, t, n) {
		h(lf, this, e), m(I, this) !== void 0 && h(I, this, t ? 1e400 : Math.min(m(I, this), n + cf)), m(F, this) !== void 0 && e !== void 0 && (h(F, this, Math.max(m(F, this), e - 1)), m(uf, this) || h(F, this, Math.min(m(F, this), e)));
	}
	agrees(e) {
		return m(F, this) !== void 0 && e !== void 0 && this.shown(e) === m(lf, this);
	}
	shown(e) {
		if (m(lf, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(F, this) === void 0 || e === void 0 ? m(lf, this) : m(F, this) + t);
	}
};
function mf(e) {
	return m(lf, this) === void 0 || e === void 0 ? void 0 : m(lf, this) - Number(e);
}
// client/src/json.ts
function hf(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var gf = /* @__PURE__ */ new WeakMap(), _f = class {
	constructor(e, t) {
		f(this, gf, void 0), h(gf, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return ep((t) => JSON.parse(t.getItem(m(gf, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(gf, this) + e;
		return !!ep((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, hf(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (ep((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(m(gf, this))).map((e) => e.slice(m(gf, this).length));
	}
}, ep = (e) => l(() => _ && e(localStorage)), tp = 36e5, np = /* @__PURE__ */ new WeakMap(), rp = class {
	constructor(e, t) {
		f(this, np, void 0), h(np, this, new _f(e, "count")), this.prune(t - tp);
	}
	ids() {
		return m(np, this).names();
	}
	get(e) {
		return m(np, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? m(np, this).set(e, n) : a && m(np, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		m(np, this).sift(({ until: t }) => e < t);
	}
}, ip = 1e4, ap = /* @__PURE__ */ new WeakMap(), op = /* @__PURE__ */ new WeakSet(), sp = class {
	constructor(e) {
		v(this, op), f(this, ap, void 0), h(ap, this, new _f(e, "click"));
	}
	put(e) {
		return p(op, this, cp).call(this, e) || m(ap, this).set(fp(e), e);
	}
	remove(e) {
		p(op, this, cp).call(this, e) || m(ap, this).set(fp(e));
	}
	all(e) {
		return m(ap, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + ip));
	}
};
function cp(e) {
	return (m(ap, this).get(fp(e))?.click?.at ?? 0) > e.click.at;
}
var lp = /* @__PURE__ */ new WeakMap(), up = class {
	constructor(e) {
		f(this, lp, void 0), h(lp, this, new _f(e, "watch"));
	}
	get(e, t) {
		let n = m(lp, this).get(fp(e));
		return n && dp(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		m(lp, this).set(fp(e), dp(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		m(lp, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return m(lp, this).sift((t) => dp(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, dp = (e, t) => !!l(() => e.lost.some(({ until: e }) => t < e)), fp = ({ who: e, id: t }) => hf([e, t]);
// client/src/token.ts
function pp(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var mp = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function hp(e) {
	let t = pp(e);
	if (!t) throw new E("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? hf(Object.entries(t).filter(([e]) => !mp.has(e))));
}
var gp = 864e5, 
// client/src/guest.ts
_p = "\0guest", em = 864e5, tm = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), nm = /* @__PURE__ */ new WeakMap(), rm = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakSet(), im = class {
	constructor(e) {
		v(this, R), f(this, tm, void 0), f(this, L, void 0), f(this, nm, void 0), f(this, rm, !1), h(tm, this, e), h(L, this, new _f(e.gateway, "guest"));
	}
	get exists() {
		return !!(cm.call(p(R, this)) ?? p(R, this, lm).call(this));
	}
	get possible() {
		return this.exists || m(L, this).set("probe", "0".repeat(64)) && m(L, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(R, this, lm).call(this);
		try {
			if (r) return await p(R, this, sm).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(cm.call(p(R, this)) ?? n)) throw e;
		}
		if (!cm.call(p(R, this)) && !m(L, this).set("secret", pa())) throw new E("failed", "the browser's storage is full");
		(n || !m(nm, this)) && h(nm, this, p(R, this, om).call(this, n, void 0, n && /\?.*/.exec(t)?.[0]).finally(() => h(nm, this, void 0)));
		let { token: i, receipt: a } = await m(nm, this);
		return n ? { receipt: a } : p(R, this, sm).call(this, "pass", i, e, t);
	}
	fetchToken() {
		m(rm, this) || !cm.call(p(R, this)) || p(R, this, lm).call(this) || (h(rm, this, !0), p(R, this, om).call(this).catch(() => void 0));
	}
	async renew() {
		let e = p(R, this, lm).call(this);
		e && Date.now() >= e.since + em && await p(R, this, om).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(L, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(R, this, am).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function am(e, t) {
	let n = () => e === "pass" && this.exists, r = async (t, r) => {
		if (n()) return this.request(t, r);
		let { token: i } = p(R, this, lm).call(this, e) ?? g(new E("failed", "another tab has moved the guest", 0));
		return p(R, this, sm).call(this, e, i, t, r);
	}, i, a = (e) => r("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...i && { cursor: i }
	})}`);
	for (;;) {
		let { likes: o, cursor: s, stale: c } = await a(p(R, this, lm).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? a() : g(e));
		if (o.length === 0 && c) throw new E("failed", "the guest's likes may be out of date", 0);
		if (o.length === 0) break;
		let l = !1;
		for (let { id: i } of o) {
			let a = async () => (n() || p(R, this, lm).call(this, e)) && r("DELETE", fa(i));
			await t(i, a) ? await a() : l = !0;
		}
		if (l && !s) return;
		l && (i = s);
	}
	i || (await r("DELETE", ""), m(L, this).set(e), e === "pass" && m(L, this).set("secret"));
}
async function om(e, t, n = "") {
	let [r, i] = [cm.call(p(R, this)), p(R, this, lm).call(this)], a = await m(tm, this).send("POST", `/guests${n}`, t, r ? {
		secret: r,
		like: e
	} : void 0), [o, s] = [p(R, this, lm).call(this), hp(a.token)];
	if (o && o.token !== i?.token && !a.receipt) return { token: o.token };
	let c = o && hp(o.token) === s;
	return (!o || c || m(L, this).set(`former ${hp(o.token)}`, o)) && (m(L, this).set("pass", {
		...c && o,
		...a,
		since: Date.now()
	}), m(L, this).set(`former ${s}`)), a;
}
async function sm(e, t, n, r) {
	let i = await m(tm, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(R, this, lm).call(this, e), i];
	return o && a && hp(a.token) === hp(t) && m(L, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function cm() {
	return m(L, this).get("secret");
}
function lm(e = "pass") {
	return m(L, this).get(e);
}
// client/src/move.ts
var um = 5e3, dm = 6e5, fm = /* @__PURE__ */ new WeakMap(), pm = /* @__PURE__ */ new WeakMap(), mm = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), hm = /* @__PURE__ */ new WeakMap(), gm = /* @__PURE__ */ new WeakMap(), _m = /* @__PURE__ */ new WeakMap(), eh = /* @__PURE__ */ new WeakMap(), th = /* @__PURE__ */ new WeakMap(), nh = /* @__PURE__ */ new WeakMap(), rh = /* @__PURE__ */ new WeakMap(), ih = /* @__PURE__ */ new WeakMap(), ah = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), oh = class {
	constructor(e, t, n) {
		v(this, B), f(this, fm, void 0), f(this, pm, void 0), f(this, mm, void 0), f(this, z, /* @__PURE__ */ new Map()), f(this, hm, /* @__PURE__ */ new Set()), f(this, gm, /* @__PURE__ */ new Map()), f(this, _m, /* @__PURE__ */ new Set()), f(this, eh, !1), f(this, th, void 0), f(this, nh, "idle"), f(this, rh, um), f(this, ih, void 0), f(this, ah, (e) => {
			(e === void 0 ? sh.call(p(B, this)).length > 0 : m(z, this).has(e) && p(B, this, ch).call(this, e)) && p(B, this, dh).call(this);
		}), h(fm, this, e), h(pm, this, t), h(mm, this, n), t.supplied.add(m(ah, this)), p(B, this, dh).call(this);
	}
	keeps(e) {
		return m(z, this).has(e) && !m(hm, this).has(e);
	}
	unlike(e) {
		let t = e === void 0 ? [...m(z, this).keys()] : [e];
		for (let e of t) m(hm, this).add(e);
		return t.some((e) => m(z, this).has(e)) ? p(B, this, _h).call(this, t) : void 0;
	}
	refresh() {
		m(z, this).size > 0 && p(B, this, dh).call(this);
	}
	end() {
		h(nh, this, "ended"), m(pm, this).supplied.delete(m(ah, this)), clearTimeout(m(ih, this));
	}
};
function sh() {
	return [...m(z, this).keys()].filter((e) => m(pm, this).renewal && !m(gm, this).has(e) && !p(B, this, lh).call(this, e));
}
function ch(e) {
	return [m(gm, this).get(e), m(pm, this).of(e, "like")].find((e) => e && !m(_m, this).has(e));
}
function lh(e) {
	return m(hm, this).has(e) || !!p(B, this, ch).call(this, e);
}
function uh() {
	if (m(nh, this) === "ended") throw m(fm, this).gone();
}
async function dh() {
	if (m(nh, this) === "running" && h(nh, this, "outdated"), m(nh, this) !== "idle") return;
	h(nh, this, "running"), clearTimeout(m(ih, this));
	let e = await p(B, this, ph).call(this).catch((e) => e);
	p(B, this, fh).call(this, e || void 0);
}
function fh(e) {
	if (m(nh, this) === "ended") return;
	let t = m(nh, this) === "outdated";
	h(nh, this, "idle"), e?.retryAfter === void 0 ? (e && m(mm, this).passed(), t && p(B, this, dh).call(this)) : (h(ih, this, setTimeout(() => void p(B, this, dh).call(this), Math.max(e.retryAfter, m(rh, this)))), h(rh, this, Math.min(2 * m(rh, this), dm)));
}
async function ph() {
	if (await p(B, this, mh).call(this), m(z, this).size !== 0) {
		for (let e of await m(mm, this).check([...m(z, this).keys()])) m(hm, this).add(e);
		if (await p(B, this, hh).call(this), [...m(z, this).keys()].some((e) => p(B, this, lh).call(this, e)) && await p(B, this, mh).call(this), sh.call(p(B, this)).length > 0) throw new E("failed", "the site has given no valid ticket for a guest's like", 0);
	}
}
async function mh() {
	let e = new Set(m(z, this).keys());
	await m(fm, this).adoptGuest((t, n) => (e.delete(t), p(B, this, gh).call(this, t, n))), p(B, this, uh).call(this);
	for (let t of e) p(B, this, tg).call(this, t);
	m(mm, this).passed();
}
async function hh() {
	await pt(), p(B, this, uh).call(this);
	let e = sh.call(p(B, this)), t = e.length > 0 ? await m(pm, this).renewal.fetch(e) : void 0;
	for (let [n, r] of t?.entries() ?? []) {
		let t = r.find((e) => ga(e, "like"));
		r.every(_a) && !(t && m(_m, this).has(t)) && m(gm, this).set(e[n], t);
	}
}
async function gh(e, t) {
	if (m(eh, this) || h(eh, this, await m(fm, this).needsTickets()), m(eh, this) && p(B, this, eg).call(this, e, t), await pt(), p(B, this, uh).call(this), m(eh, this) && m(hm, this).has(e)) return p(B, this, tg).call(this, e), !0;
	let n = p(B, this, ch).call(this, e);
	if (m(eh, this) && !n) return !1;
	let r = !m(eh, this) || Date.now() < eo(n), i = m(mm, this).give({
		id: e,
		ticket: n,
		valid: r,
		wanted: () => !m(hm, this).has(e),
		takeBack: t
	}).catch((e) => e);
	h(th, this, i);
	let o = await i;
	if (o && a(o)) return h(eh, this, !0), m(_m, this).add(n), m(gm, this).get(e) && m(gm, this).delete(e), p(B, this, gh).call(this, e, t);
	if (o && o.status !== 404) throw o;
	return p(B, this, tg).call(this, e), !o;
}
async function _h(e) {
	let t = e.map((e) => m(z, this).get(e));
	await m(th, this);
	for (let e of t) await e?.();
	p(B, this, uh).call(this), p(B, this, dh).call(this);
}
function eg(e, t) {
	let n = !m(z, this).has(e);
	m(z, this).set(e, t), n && m(mm, this).changed(e);
}
function tg(e) {
	m(z, this).delete(e) && m(mm, this).changed(e);
}
// client/src/pairs.ts
var ng = 36e5, rg = /* @__PURE__ */ new WeakMap(), ig = /* @__PURE__ */ new WeakMap(), ag = class {
	constructor(e) {
		T(this, "receipt", void 0), f(this, rg, void 0), f(this, ig, /* @__PURE__ */ new Map()), h(rg, this, e);
	}
	forget() {
		this.receipt = void 0, m(ig, this).clear();
	}
	abandoned(e, t) {
		return t - (m(ig, this).get(e) ?? t) >= ng;
	}
	async write(e, t, n) {
		let r = e === "PUT" ? t : void 0, { receipt: i } = await m(rg, this).request(e, t ? fa(t) + ((e) => e ? `?ticket=${encodeURIComponent(e)}` : "")(r && n) : "", r);
		if (typeof i != "string") throw new E("failed", "the answer of the API has no receipt");
		return this.keep(i);
	}
	keep(e) {
		return m(ig, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r, limit: i } = await this.get(ft(e), t);
		if (!Array.isArray(n)) throw new E("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r,
			limit: i?.kind
		};
	}
	async get(e, t) {
		if (!t) return m(rg, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(rg, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(ig, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(ig, this).get(t) ?? -1e400) < ng) throw new E("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
og = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakSet(), dg = class {
	constructor(e = "", t) {
		v(this, ug), T(this, "gateway", void 0), f(this, og, void 0), f(this, sg, void 0), f(this, cg, void 0), f(this, lg, void 0), this.gateway = da(e), h(og, this, t);
	}
	prepare() {
		m(og, this) === void 0 && p(ug, this, fg).call(this).catch(() => void 0);
	}
	expire() {
		h(cg, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(ug, this, fg).call(this).catch((e) => m(lg, this) ?? g(e))).guests;
		m(sg, this) ?? h(sg, this, la(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(sg, this).catch(() => p(ug, this, fg).call(this));
		return !!(m(lg, this) ?? h(lg, this, t)).guests;
	}
	async tickets() {
		return !!(await p(ug, this, fg).call(this).catch((e) => m(lg, this) ?? (e.retryAfter === void 0 ? void 0 : g(e))))?.tickets;
	}
	async send(e, t, n, r) {
		if (e === "GET") return la(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(og, this) ?? (m(lg, this) ?? await p(ug, this, fg).call(this)).api;
		return la(da(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: hf(r) }
		}, n).catch(async (e) => {
			if (m(og, this) !== void 0) throw e;
			this.expire();
			let t = p(ug, this, fg).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new E("failed", "the API has moved", 0) : e;
		});
	}
};
function fg() {
	return m(cg, this) ?? h(cg, this, la(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(lg, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var pg = 1e4, mg = /* @__PURE__ */ new WeakMap(), hg = /* @__PURE__ */ new WeakMap(), gg = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), _g = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), e_ = /* @__PURE__ */ new WeakMap(), t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakSet(), o_ = class {
	constructor(e, t, n) {
		v(this, a_), T(this, "gateway", void 0), T(this, "who", void 0), f(this, mg, void 0), f(this, hg, void 0), f(this, gg, void 0), f(this, V, void 0), f(this, _g, void 0), f(this, H, void 0), f(this, e_, void 0), f(this, t_, !1), f(this, n_, !0), f(this, r_, !1), f(this, i_, 0), h(_g, this, new dg(e.gateway, e.api)), this.gateway = m(_g, this).gateway, h(mg, this, e), h(hg, this, t), h(gg, this, n), h(V, this, new im(m(_g, this)));
	}
	async insist() {
		if (h(n_, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(_g, this).expire(), h(H, this, void 0), clearTimeout(m(e_, this));
	}
	reset() {
		this.expire(), p(a_, this, l_).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(H, this) ?? h(H, this, p(a_, this, c_).call(this, p(a_, this, s_).call(this))), t = await e.catch((e) => new E("failed", `no token: ${String(e)}`, 0));
			if (e === m(H, this) || m(H, this) === void 0 && t instanceof E) {
				if (t instanceof E) throw this.expire(), t;
				return p(a_, this, l_).call(this, m(mg, this).name ?? (t === "\0guest" ? "\0guest" : t ? hp(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(i_, this), i = () => {
			if (this.who === null || r !== m(i_, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(H, this), this.who === _p];
			if (i(), s && !m(V, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(gg, this).call(this) && m(_g, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(mg, this).name ?? "me")}`, l = await (s ? m(V, this).request(e, t, n) : m(_g, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof E)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(H, this) && (h(t_, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && m(V, this).fetchToken();
	}
	get hadGuest() {
		return m(V, this).exists;
	}
	needsTickets() {
		return m(_g, this).tickets();
	}
	async adoptGuest(e) {
		let t = this.who === _p;
		t && await m(V, this).renew().catch(() => void 0), await m(V, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new E("failed", "the viewer has changed");
		let e = new E("signed-out", "nobody is signed in");
		if (m(mg, this).token) return e;
		let t = m(V, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = m(r_, this) ? dc(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function s_() {
	let e = m(t_, this);
	h(t_, this, !1);
	let t = await ua(() => m(mg, this).token?.(e));
	if (t || m(mg, this).name !== void 0 || !m(V, this).possible) return t;
	let { exists: n } = m(V, this);
	return h(r_, this, !1), await m(_g, this).guests(m(n_, this) && !n).catch((e) => (h(r_, this, uc(e.status)), m(r_, this) && !m(mg, this).token && s("warn", dc(this.gateway)), n || e.status !== 404 && g(e))) ? _p : t;
}
function c_(e) {
	let t = () => {
		if (_?.hidden || !m(gg, this).call(this)) return this.expire();
		let t = p(a_, this, s_).call(this);
		t.then(() => {
			e === m(H, this) && (h(H, this, p(a_, this, c_).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(pg));
	}, n = (n) => {
		_ && e === m(H, this) && h(e_, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = pp(e) ?? {};
		if (typeof n != "number") return gp;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(gp, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function l_(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(i_, this, (t = m(i_, this), ++t)), this.who = e, m(hg, this).call(this, n);
}
// client/src/video.ts
var u_ = 36e5, d_ = (e) => ({
	id: e,
	choice: new _d(Math.random),
	count: new pf(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), f_ = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, p_ = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t), m_ = (e) => !!_ && !_.hidden && !!e.choice.liked && !e.choice.pending && e.followers.size > 0 && !p_(e);
function h_(e, t, n) {
	let { choice: r, count: i } = e;
	p_(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function g_(e, t, n) {
	e.count.release(), e.since = n, __(e, t, void 0, n);
}
function __(e, t, n, r) {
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
function e1({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function t1(e, t, n, r, i) {
	let { id: a, choice: o } = e;
	if (e.watched === JSON.stringify(o.watch)) return;
	let s = t.get({
		who: n,
		id: a
	}, i);
	s && o.join(s);
	let { watch: c } = o, l = s && s.at > c.at ? s : c;
	t.set({
		who: n,
		id: a,
		ticket: r
	}, {
		...l,
		lost: c.lost
	}, i), e.watched = JSON.stringify(c);
}
// client/src/viewer.ts
var n1 = 20, r1 = 200, i1 = 6e4, U = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), a1 = /* @__PURE__ */ new WeakMap(), o1 = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), s1 = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), c1 = /* @__PURE__ */ new WeakMap(), l1 = /* @__PURE__ */ new WeakMap(), u1 = /* @__PURE__ */ new WeakMap(), d1 = /* @__PURE__ */ new WeakMap(), f1 = /* @__PURE__ */ new WeakMap(), p1 = /* @__PURE__ */ new WeakMap(), m1 = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakSet(), h1 = class {
	constructor(e = {}) {
		v(this, q), T(this, "counter", void 0), f(this, U, void 0), f(this, W, void 0), f(this, a1, void 0), f(this, o1, void 0), f(this, G, void 0), f(this, s1, void 0), f(this, K, /* @__PURE__ */ new Map()), f(this, c1, !1), f(this, l1, void 0), f(this, u1, void 0), f(this, d1, 1e400), f(this, f1, void 0), f(this, p1, void 0), f(this, m1, void 0), h(U, this, new o_(e, (e) => p(q, this, o0).call(this, e), () => m(K, this).size > 0)), h(W, this, new ag(m(U, this))), h(a1, this, !!e.token || e.name !== void 0), h(o1, this, new sp(m(U, this).gateway)), h(G, this, new rp(m(U, this).gateway, Date.now())), h(s1, this, new up(m(U, this).gateway)), this.counter = e.counter ?? lc(m(U, this).gateway), (m(a1, this) && m(U, this).hadGuest || m(o1, this).all(Date.now()).length !== 0 || m(s1, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			m(a1, this) && p(q, this, s0).call(this, void 0), p(q, this, a0).call(this);
		});
	}
	like(e) {
		return p(q, this, _1).call(this, e, !0);
	}
	unlike(e) {
		return p(q, this, _1).call(this, e, !1);
	}
	toggle(e) {
		return p(q, this, _1).call(this, e, !m(K, this).get(String(e))?.choice.liked, Date.now() + u_);
	}
	async check(e) {
		let t = [];
		for (let n of ut(st(e, g), r1)) t.push(...(await m(W, this).check(n, g1.call(p(q, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(W, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, g1.call(p(q, this)));
	}
	async erase() {
		let { who: e } = m(U, this);
		for (let e of m(K, this).values()) e.choice.letGo(), p(q, this, J).call(this, e);
		if (await Promise.all([...m(K, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), await m(p1, this)?.unlike(), e !== void 0 && e !== m(U, this).who) throw m(U, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(W, this).write("DELETE")
		};
		m(G, this).prune(Date.now());
		for (let e of m(G, this).ids()) p(q, this, e0).call(this, e);
		p(q, this, c0).call(this), p(q, this, d0).call(this, void 0, t), p(q, this, f0).call(this, void 0, t);
	}
	reset() {
		m(U, this).reset(), p(q, this, a0).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {}, ticket: a } = {}) {
		let [o] = st([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (o === void 0) return () => void 0;
		this.counter.tickets.offer(o, a);
		let [s, c] = [p(q, this, e0).call(this, o), {
			changed: t,
			counts: n,
			live: r
		}], l = (e) => {
			Object.assign(s, e), p(q, this, J).call(this, s);
		};
		s.followers.add(c), m(a1, this) && m(U, this).who === null || s.choice.assume(i.liked), i.total !== void 0 && (s.likes ??= {
			total: i.total,
			stale: !1
		});
		let ee = this.counter.followTotals(n ? o : [], (e) => {
			let t = s.likes;
			t && e.total < t.total && (e.total <= 0 || t.stale) && s.choice.liked && s.choice.hear({}), l({
				likes: e,
				countError: void 0
			});
		}, (e) => l({ countError: e }), { live: r });
		return p(q, this, J).call(this, s), () => {
			ee(), s.followers.delete(c), p(q, this, m0).call(this, Date.now() + n1);
		};
	}
};
function g1() {
	return m(W, this).receipt ?? m(G, this).receipt(Date.now());
}
async function _1(e, t, n) {
	let r = st([e], g)[0];
	m(U, this).who === null && await m(U, this).insist();
	let { choice: i, count: a, waiters: o } = p(q, this, e0).call(this, r);
	i.unsent && !t && m(U, this).prepareUnlike(), this.counter.tickets.retry(r, "like"), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(q, this, g0).call(this);
	let c = await s;
	return typeof c == "boolean" ? c : g(c);
}
function e0(e) {
	_ && !m(c1, this) && p(q, this, n0).call(this, _);
	let t = m(K, this).get(e);
	if (t) return t;
	let [n, { tickets: r }] = [d_(e), this.counter];
	return n.dropTickets = r.keep(e, () => {
		(!r.lackOf(e, "like") || r.denies(e, "like")) && n.choice.hurry(), p(q, this, J).call(this, n);
	}), m(K, this).set(e, n), p(q, this, t0).call(this, n), n;
}
function t0(e) {
	let { who: t } = m(U, this), n = t === void 0 && !m(a1, this) && m(G, this).get(e.id)?.who === "\0guest";
	{
		let r = m(G, this), i = n ? _p : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && m(s1, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function n0(e) {
	h(c1, this, !0);
	let t = () => l(() => {
		h(l1, this, new BroadcastChannel(`like-button ${m(U, this).gateway}`)), m(l1, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(U, this).who && n?.click?.liked === !1 && m(p1, this)?.unlike(t)?.catch(() => void 0), e === m(U, this).who) return n && p(q, this, f0).call(this, t, n);
			n || p(q, this, a0).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(K, this).values()) t.mark(e.liked);
		if (e.hidden) return p(q, this, r0).call(this, !0);
		m(U, this).expire();
		for (let e of m(K, this).values()) e.choice.hurry(), p(q, this, t0).call(this, e);
		p(q, this, f0).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		p(q, this, r0).call(this), m(l1, this)?.close(), h(l1, this, void 0), p(q, this, h0).call(this);
		for (let e of m(K, this).values()) e1(e, m(G, this), Date.now());
		for (let { unsent: e } of m(K, this).values()) e && !e.who && m(o1, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(l1, this) || t(), n(), p(q, this, i0).call(this));
	});
}
function r0(e = !1) {
	let { who: t } = m(U, this);
	if (t) {
		m(m1, this)?.call(this);
		for (let [n, r] of m(K, this)) {
			if (!r.choice.pending) continue;
			let i = r.choice.leave(Date.now(), e);
			i && p(q, this, _0).call(this, n, i).catch(() => void 0), t1(r, m(s1, this), t, this.counter.tickets.of(n, "like"), Date.now());
			for (let e of r.choice.watch.lost) p(q, this, d0).call(this, n, { lost: e });
		}
	}
}
function i0() {
	for (let e of m(K, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(q, this, t0).call(this, e), p(q, this, J).call(this, e);
	let { who: e } = m(U, this);
	e && p(q, this, s0).call(this, e), p(q, this, c0).call(this), m(p1, this)?.refresh(), m(U, this).identify().then(() => m(a1, this) && m(U, this).who && p(q, this, s0).call(this, void 0), () => void 0);
}
function a0() {
	m(U, this).expire(), m(U, this).identify().catch(() => void 0);
}
function o0(e) {
	let { who: t } = m(U, this);
	if (m(p1, this)?.end(), h(p1, this, void 0), t !== void 0 && p(q, this, d0).call(this), e) {
		m(W, this).forget(), this.counter.tickets.askAgain();
		for (let e of m(K, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(U, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new _d(Math.random), !m(a1, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new pf(), p_(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(K, this).values()) p(q, this, t0).call(this, e), p(q, this, J).call(this, e);
	t && (m(a1, this) && p(q, this, s0).call(this, void 0), p(q, this, s0).call(this, t), p(q, this, c0).call(this), t !== "\0guest" && m(s1, this).forget(_p), h(p1, this, p(q, this, l0).call(this, t)));
}
function s0(e) {
	let t = Date.now();
	for (let n of m(o1, this).all(t).filter(({ who: t }) => t === e)) {
		this.counter.tickets.offer(n.id, n.ticket);
		let e = p(q, this, e0).call(this, n.id);
		n.who !== m(U, this).who && m(o1, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === m(U, this).who), p(q, this, J).call(this, e);
	}
}
function c0() {
	for (let { who: e, id: t, ticket: n } of m(s1, this).contested(Date.now())) e === m(U, this).who && (this.counter.tickets.offer(t, n), p(q, this, J).call(this, p(q, this, e0).call(this, t)));
}
function l0(e) {
	return new oh(m(U, this), this.counter.tickets, {
		give: (t) => p(q, this, u0).call(this, e, t),
		check: (e) => this.check(e),
		changed: (e) => p(q, this, f0).call(this, e, {}),
		passed: () => e !== "\0guest" && p(q, this, s0).call(this, "\0guest")
	});
}
async function u0(e, { id: t, ticket: n, valid: r, wanted: a, takeBack: o }) {
	let s = Date.now();
	_ && !m(c1, this) && p(q, this, n0).call(this, _);
	let c = () => {
		h(m1, this, void 0), e === m(U, this).who && a() && m(o1, this).put({
			who: e,
			id: t,
			click: {
				liked: !0,
				at: s,
				until: Date.now() + 36e5
			},
			ticket: n
		}) && (o().catch(() => void 0), p(q, this, s0).call(this, e));
	};
	h(m1, this, r ? c : void 0);
	try {
		let e = await m(W, this).write("PUT", t, n);
		r || h(m1, this, c), p(q, this, d0).call(this, t, { receipt: e }), p(q, this, f0).call(this, t, { receipt: e });
		let { liked: a, limit: o } = await m(W, this).check([t], e);
		if (!a.includes(t)) throw i(o, dm);
		h(m1, this, void 0);
	} catch (e) {
		let { kind: t, status: n } = e;
		throw (t === "refused" || t === "ticket" || n === 404 || n === 429) && h(m1, this, void 0), e;
	}
}
function d0(e, t) {
	m(l1, this)?.postMessage({
		who: m(U, this).who,
		id: e,
		news: t
	});
}
function f0(e, t) {
	t.receipt && m(W, this).keep(t.receipt);
	for (let [n, r] of m(K, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? h_(r, m(G, this), m(U, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(q, this, J).call(this, r);
	}
}
function J(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		m(U, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), __(e, m(G, this), r, i);
	let { tickets: o } = this.counter;
	r && t1(e, m(s1, this), r, o.of(e.id, "like"), i), function(e, t, n, r) {
		let i = e.choice.unsent;
		(i !== e.unsent?.click || i && (n !== e.unsent?.who || r !== e.unsent?.ticket)) && (e.unsent && t.remove(e.unsent), e.unsent = i && {
			who: n,
			id: e.id,
			click: i,
			ticket: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(o1, this), m(a1, this) ? r ?? void 0 : _p, o.of(e.id, "like")), p(q, this, m0).call(this, Math.max(i + n1, Math.min(t.due, t.slowAt, f_(e)))), m_(e) && (m(f1, this) ?? h(f1, this, setTimeout(() => p(q, this, p0).call(this), i1))), function(e, t, n) {
		let { choice: r, count: i, likes: o, countError: s, followers: c, presumed: l } = e, { liked: ee, pending: te, delayed: ne, clickError: u, readError: re } = r;
		if (!te) for (let t of e.waiters.splice(0)) t(u ?? !!ee);
		let ie = i.shown(l && !te ? l.liked : ee), d = n ?? [
			u,
			!t && re,
			s
		].find((e) => !!e && !a(e)), ae = {
			liked: ee,
			total: ie,
			stale: !!o && (o.stale || !!s),
			pending: te,
			delayed: ne,
			signedOut: t,
			error: d
		};
		for (let e of [...c]) Object.entries(ae).every(([t, n]) => e.last?.[t] === n) || (e.last = ae, queueMicrotask(() => c.has(e) && e.changed(ae)));
	}(e, r === null, o.errorOf(e.id, "like", "see"));
}
function p0() {
	h(f1, this, void 0);
	for (let e of [...m(K, this).values()].filter(m_)) e.count.mark(!0), e.choice.hear({}), p(q, this, J).call(this, e);
}
function m0(e) {
	e >= m(d1, this) || (p(q, this, h0).call(this), h(d1, this, e), h(u1, this, setTimeout(() => p(q, this, g0).call(this), e - Date.now())));
}
function h0() {
	clearTimeout(m(u1, this)), h(d1, this, 1e400);
}
function g0() {
	p(q, this, h0).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(K, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			r.dropTickets(), m(K, this).delete(n);
			continue;
		}
		e >= f_(r) && p(q, this, ev).call(this, r);
		let o = i.next(e);
		o && "write" in o ? p(q, this, _0).call(this, n, o.write).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(q, this, d0).call(this, n, t), _ && i.delayed && i.unsent && s("warn", e.message), p(q, this, J).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), p(q, this, J).call(this, r);
	}
	for (let [e, n] of t) for (let t of ut([...n.keys()], r1)) p(q, this, tv).call(this, t, n, e);
}
async function _0(e, { liked: t, until: n }) {
	let r = !t && m(p1, this)?.unlike(e);
	if (r && await r, !t) return m(W, this).write("DELETE", e);
	let { tickets: i } = this.counter;
	return i.spend(e, "like", (t) => m(W, this).write("PUT", e, t), !!(n ?? i.renewal));
}
async function ev(e) {
	let { id: t, choice: n, count: r } = e;
	if (p_(e) && r.agrees(n.liked)) return g_(e, m(G, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(W, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(W, this).receipt;
	o && s && g_(e, m(G, this), Date.now()), p(q, this, J).call(this, e);
}
async function tv(e, t, n) {
	let r = Date.now(), i = await m(W, this).check(e, n).catch((e) => e), a = !!n && m(W, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof E ? i : {
			...i,
			liked: i.liked.includes(n) || !!m(p1, this)?.keeps(n),
			abandoned: a
		}, o = m(K, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(q, this, J).call(this, o), c.held?.others === void 0 && f_(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var nv = globalThis, rv = nv[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function iv(e) {
	let t = da(l(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = rv.get(t) ?? new h1({ gateway: t });
	return rv.set(t, n), n;
}
// client/src/message.ts
var av = "[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}", ov = 1e4, sv = 4, cv = /* @__PURE__ */ new WeakMap(), lv = /* @__PURE__ */ new WeakMap(), uv = /* @__PURE__ */ new WeakMap(), dv = /* @__PURE__ */ new WeakMap(), fv = /* @__PURE__ */ new WeakSet(), pv = class {
	constructor(e) {
		v(this, fv), T(this, "region", u("div", "status")), f(this, cv, u("span", "message")), f(this, lv, void 0), f(this, uv, void 0), f(this, dv, 0), h(lv, this, e), this.region.setAttribute("role", "status"), this.region.append(m(cv, this));
	}
	say(e) {
		if (clearTimeout(m(uv, this)), m(dv, this) && cancelAnimationFrame(m(dv, this)), m(cv, this).textContent = "", !e) return m(cv, this).removeAttribute("popover");
		h(uv, this, setTimeout(() => this.say(""), ov)), "showPopover" in m(cv, this) && getComputedStyle(m(cv, this)).position === "fixed" && p(fv, this, mv).call(this), m(cv, this).textContent = e;
	}
};
function mv() {
	let e = m(cv, this);
	if (h(dv, this, requestAnimationFrame(() => p(fv, this, mv).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(lv, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - sv);
	e.style.setProperty("--x", `${Math.max(sv, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var hv = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}" + av + "@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", gv = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	"hourly-limit": "Not counted: too many likes in this hour.",
	"total-limit": "Not counted: you have too many likes.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like.",
	ticket: "Reload the page to like."
}, _v = /* @__PURE__ */ new Set(), ey, ty = /* @__PURE__ */ new WeakMap(), ny = /* @__PURE__ */ new WeakMap(), ry = /* @__PURE__ */ new WeakMap(), iy = /* @__PURE__ */ new WeakMap(), ay = /* @__PURE__ */ new WeakMap(), oy = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), sy = /* @__PURE__ */ new WeakMap(), cy = /* @__PURE__ */ new WeakMap(), ly = /* @__PURE__ */ new WeakMap(), uy = /* @__PURE__ */ new WeakMap(), dy = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), fy = class extends pc {
	constructor(...e) {
		super(...e), v(this, X), f(this, ty, void 0), f(this, ny, void 0), f(this, ry, {}), f(this, iy, {}), f(this, ay, !1), f(this, oy, {}), f(this, Y, {}), f(this, sy, !1), f(this, cy, !1), f(this, ly, void 0), f(this, uy, void 0), f(this, dy, void 0);
	}
	static get viewer() {
		return ey;
	}
	static set viewer(e) {
		ey = e;
		for (let e of _v) p(X, e, hy).call(e);
	}
	get viewer() {
		return m(ty, this) ? m(ty, this) : ey && !((e) => [...rv.values()].includes(e))(ey) || this.gateway === null ? ey : iv(this.gateway);
	}
	set viewer(e) {
		e !== m(ty, this) && (h(ty, this, e), p(X, this, hy).call(this));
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
		ie(this, [
			"video",
			"ticket",
			"gateway",
			"viewer",
			"disabled"
		]), m(ny, this) ?? h(ny, this, p(X, this, py).call(this)), _v.add(this), p(X, this, gy).call(this);
	}
	disconnectedCallback() {
		_v.delete(this), p(X, this, hy).call(this);
	}
	formDisabledCallback() {
		m(ny, this) && (m(ny, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(sy, this) || (e === "disabled" && !ae(n) && (this.disabled = !1), e === "pressed" && (m(iy, this).liked = h(ay, this, ae(n))), e === "total" && (m(iy, this).total = se(n)), p(X, this, hy).call(this));
	}
	focus(e) {
		m(ny, this)?.button.focus(e);
	}
};
function py() {
	let e = u("button", "button"), t = {
		button: e,
		heart: re(),
		label: u("span", "label"),
		count: u("span", "count"),
		message: new pv(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p(X, this, t2).call(this, e), ee(this, hv, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p(X, this, t2).call(this, t);
	}), t;
}
function my() {
	let { button: e, label: t } = m(ny, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function hy() {
	m(cy, this) || (h(cy, this, !0), queueMicrotask(() => {
		h(cy, this, !1), p(X, this, gy).call(this);
	}));
}
function gy() {
	let e = m(uy, this);
	if (m(dy, this)?.call(this), h(uy, this, h(dy, this, void 0)), !_v.has(this)) return e && h(oy, this, {
		liked: m(Y, this).liked,
		total: m(Y, this).total
	}), e?.();
	let [t, n, r, i] = [
		this.videoId,
		this.viewer,
		m(ry, this),
		_y.call(p(X, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(iy, this) : {
		...m(oy, this),
		...m(iy, this)
	};
	m(iy, this).total !== void 0 && (o.liked ??= m(ay, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(Y, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(X, this, a2).call(this, ""), h(ry, this, {
		id: t,
		viewer: n
	}), h(oy, this, o), h(iy, this, {}), p(X, this, my).call(this), this.formDisabledCallback(), p(X, this, e2).call(this, s ? m(Y, this) : o), t !== void 0 && n && (h(uy, this, n.follow(t, (e) => p(X, this, e2).call(this, e), {
		count: i,
		live: !oe(this, "live"),
		initial: o,
		ticket: this.ticket
	})), i && h(dy, this, fe(this, () => n.counter.prefer(t)))), e?.();
}
function _y() {
	return !oe(this, "count");
}
function e2(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: o, signedOut: s, error: c } = e, { button: l, heart: ee, count: te } = m(ny, this), ne = m(Y, this);
	h(Y, this, e), d(l, "aria-pressed", !!t), d(ee, "fill", t ? "currentColor" : "none"), te.textContent = _y.call(p(X, this)) ? le(this, n) : "", h(sy, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: o,
		stale: r,
		"signed-out": s
	})) d(this, e, n ? "" : null);
	d(this, "error", c?.message), pe(this, c, ne.error), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(sy, this, !1);
	let u = !t != !ne.liked;
	(u || !o != !ne.delayed || a(c) !== a(ne.error) && (o || !c)) && p(X, this, n2).call(this), u && ne.pending && !i && c && "kind" in c && p(X, this, r2).call(this, c), c && c.message !== ne.error?.message && me(this, c);
}
function t2(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(cy, this) && p(X, this, gy).call(this);
	let { id: t, viewer: n } = m(ry, this);
	if (p(X, this, n2).call(this), t === void 0 || !n) return p(X, this, e2).call(this, {
		...m(Y, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(ly, this)?.id !== t || m(ly, this).ended) && h(ly, this, {
		id: t,
		before: m(Y, this).liked
	});
	let r = m(ly, this);
	h(oy, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === this.videoId && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && s("warn", i), n === "failed" && m(Y, this).signedOut && me(this, e), p(X, this, r2).call(this, e));
	});
}
function n2() {
	let { delayed: e, error: t } = m(Y, this), n = a(t) && !m(ry, this).viewer?.counter.tickets.renewal;
	p(X, this, a2).call(this, e ? p(X, this, i2).call(this, n ? "ticket" : "delayed") : "");
}
function r2({ kind: e = "failed", limit: t }) {
	let n = (e) => this.getAttribute(`${e}-text`);
	p(X, this, a2).call(this, (t && (n(`${t}-limit`) ?? n(e) ?? gv[`${t}-limit`])) ?? p(X, this, i2).call(this, e));
}
function i2(e) {
	return this.getAttribute(`${e}-text`) ?? gv[e];
}
function a2(e) {
	m(ny, this).message.say(e);
}
T(fy, "observedAttributes", [
	"video",
	"ticket",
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
	"needs-ticket",
	"error",
	"disabled",
	"tabindex"
]), T(fy, "formAssociated", !0);
// client/src/button.ts
var o2 = e("like-button", fy), 
// client/src/taps.ts
s2 = 2e3, c2 = 200, l2 = 3e3, u2 = 3e3, d2 = {
	first: 500,
	last: 15e3
}, f2 = /* @__PURE__ */ new WeakMap(), p2 = /* @__PURE__ */ new WeakMap(), m2 = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), h2 = /* @__PURE__ */ new WeakMap(), g2 = /* @__PURE__ */ new WeakMap(), _2 = /* @__PURE__ */ new WeakMap(), e4 = /* @__PURE__ */ new WeakMap(), t4 = /* @__PURE__ */ new WeakMap(), n4 = /* @__PURE__ */ new WeakSet(), r4 = class {
	constructor(e, t) {
		v(this, n4), f(this, f2, void 0), f(this, p2, void 0), f(this, m2, 0), f(this, Z, []), f(this, h2, 0), f(this, g2, -1e400), f(this, _2, 0), f(this, e4, 0), f(this, t4, 1e400), T(this, "delayed", !1), T(this, "error", void 0), h(f2, this, e), h(p2, this, t);
	}
	get waiting() {
		return m(Z, this).reduce((e, { parcel: t }) => e + t.count, m(m2, this));
	}
	get due() {
		return this.waiting === 0 ? 1e400 : Math.min(i4.call(p(n4, this)) ? 1e400 : m(h2, this), this.delayed ? 1e400 : m(t4, this));
	}
	tap(e) {
		var t, n;
		return this.error = this.waiting < 3e3 ? void 0 : new E("failed", `${l2} hearts wait already`), !this.error && (h(m2, this, (t = m(m2, this), n = t++, t)), n === 0 && m(e4, this) === 0 && h(h2, this, Math.max(m(_2, this), e + c2, Math.min(m(g2, this), e) + s2)), !0);
	}
	hurry() {
		m(e4, this) > 0 && h(h2, this, m(_2, this));
	}
	next(e) {
		if (e >= m(t4, this) && (this.delayed = !0), !(i4.call(p(n4, this)) || e < m(h2, this))) return p(n4, this, s4).call(this, e), m(Z, this).length === 0 && m(m2, this) > 0 && p(n4, this, a4).call(this), m(Z, this)[0] && p(n4, this, o4).call(this, m(Z, this)[0], e);
	}
	leave(e) {
		for (p(n4, this, s4).call(this, e); m(m2, this) > 0;) p(n4, this, a4).call(this);
		return m(Z, this).filter(({ underWay: e }) => !e).map((t) => p(n4, this, o4).call(this, t, e));
	}
	answered(e, t, n, r) {
		var i, o;
		let s = m(Z, this).find((t) => t.parcel === e);
		s.underWay = !1, t?.retryAfter === void 0 ? (h(e4, this, 0), this.delayed = !1, h(t4, this, 1e400), h(Z, this, m(Z, this).filter((e) => e !== s)), this.error = t ?? this.error) : (t.status !== 429 && !a(t) && (s.doubted = Math.min(s.doubted, n)), a(t) || (this.delayed = !0), h(_2, this, r + t.retryAfter), h(h2, this, r + Math.max(t.retryAfter, Math.min(d2.first * 2 ** (h(e4, this, (i = m(e4, this), o = i++, i)), o), d2.last)) * (1 + m(f2, this).call(this) / 2)));
	}
};
function i4() {
	return m(Z, this).some(({ underWay: e }) => e);
}
function a4() {
	let e = Math.min(m(m2, this), 50);
	h(m2, this, m(m2, this) - e), m(Z, this).push({
		parcel: {
			count: e,
			key: m(p2, this).call(this)
		},
		underWay: !1,
		doubted: 1e400
	});
}
function o4(e, t) {
	return e.underWay = !0, h(g2, this, t), h(t4, this, Math.min(m(t4, this), t + u2)), e.parcel;
}
function s4(e) {
	let t = m(Z, this).filter(({ underWay: t, doubted: n }) => t || e < n + 48e4);
	t.length !== m(Z, this).length && (h(Z, this, t), this.error = new E("failed", "some hearts could not be confirmed, and may not count"), this.waiting > 0 || (h(e4, this, 0), this.delayed = !1, h(t4, this, 1e400)));
}
// client/src/hearts.ts
var c4 = 1e4, l4 = () => globalThis.navigator?.onLine === !1, u4 = /* @__PURE__ */ new WeakMap(), d4 = /* @__PURE__ */ new WeakMap(), f4 = /* @__PURE__ */ new WeakMap(), p4 = /* @__PURE__ */ new WeakMap(), m4 = /* @__PURE__ */ new WeakMap(), h4 = /* @__PURE__ */ new WeakMap(), g4 = /* @__PURE__ */ new WeakMap(), _4 = /* @__PURE__ */ new WeakMap(), e3 = /* @__PURE__ */ new WeakMap(), t3 = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), n3 = class {
	constructor(e, { gateway: t, api: n, counter: r, ticket: i } = {}) {
		v(this, Q), T(this, "counter", void 0), f(this, u4, void 0), f(this, d4, void 0), f(this, f4, new r4(Math.random, pa)), f(this, p4, /* @__PURE__ */ new Set()), f(this, m4, void 0), f(this, h4, void 0), f(this, g4, -1e400), f(this, _4, 0), f(this, e3, void 0), f(this, t3, void 0), h(u4, this, st([e], g)[0]), h(d4, this, new dg(t, n)), m(d4, this).prepare(), this.counter = r ?? lc(m(d4, this).gateway), this.counter.tickets.offer(m(u4, this), i);
	}
	tap() {
		m(f4, this).waiting === 0 && this.counter.tickets.retry(m(u4, this), "hearts");
		let e = m(f4, this).tap(Date.now());
		return e && m(m4, this) && h(g4, this, r3.call(p(Q, this)) + 1), p(Q, this, i3).call(this), e;
	}
	follow(e) {
		let t = { changed: e };
		m(p4, this).add(t);
		let n = (e, t) => {
			h(m4, this, e), h(h4, this, t), p(Q, this, i3).call(this);
		}, r = this.counter.followTotals(m(u4, this), n, (e) => n(m(m4, this), e)), i = this.counter.tickets.keep(m(u4, this), () => p(Q, this, s3).call(this));
		return p(Q, this, s3).call(this), () => {
			r(), i(), m(p4, this).delete(t);
		};
	}
};
function r3() {
	return m(m4, this) && Math.max(m(m4, this).total, m(g4, this));
}
function i3() {
	let [e, t] = [m(f4, this), Date.now()], n = e.next(t);
	n && p(Q, this, a3).call(this, n), e.waiting > 0 ? m(t3, this) ?? h(t3, this, p(Q, this, o3).call(this)) : (m(t3, this)?.call(this), h(t3, this, void 0), (t >= m(_4, this) || e.error) && h(g4, this, -1e400)), clearTimeout(m(e3, this));
	let r = e.waiting === 0 && m(g4, this) > -1e400 ? m(_4, this) : e.due;
	r < 1e400 && h(e3, this, setTimeout(() => p(Q, this, i3).call(this), r - t)), p(Q, this, s3).call(this);
}
async function a3(e) {
	let [t, n, r] = [
		m(u4, this),
		Date.now(),
		l4()
	], i = await this.counter.tickets.spend(t, "hearts", async (n) => {
		let { stored: r } = await m(d4, this).send("POST", "/likes", void 0, { likes: [{
			video: t,
			...e,
			ticket: n
		}] }).catch((e) => g(!n && e.status === 401 ? new E("ticket", "none allows hearts") : e));
		if (!r) throw new E("failed", "the answer is not that of the API", 0);
	}, !0).then(() => void 0, (e) => e);
	i ? _ && i.retryAfter !== void 0 && !a(i) && s("warn", i.message) : h(_4, this, Date.now() + c4), m(f4, this).answered(e, i, r && l4() ? 1e400 : n, Date.now()), p(Q, this, i3).call(this);
}
function o3() {
	let { tickets: e } = this.counter, t = () => {
		m(f4, this).hurry(), p(Q, this, i3).call(this);
	}, n = () => {
		for (let e of m(f4, this).leave(Date.now())) p(Q, this, a3).call(this, e);
	}, r = e.keep(m(u4, this), () => (!e.lackOf(m(u4, this), "hearts") || e.denies(m(u4, this), "hearts")) && t()), i = new AbortController();
	return _ && (addEventListener("online", t, i), addEventListener("pagehide", n, i), _.addEventListener("visibilitychange", () => _.hidden ? n() : t(), i)), () => {
		r(), i.abort();
	};
}
function s3() {
	let { waiting: e, delayed: t } = m(f4, this), n = this.counter.tickets.errorOf(m(u4, this), "hearts", "see") ?? [m(f4, this).error, m(h4, this)].find((e) => e && !a(e)), r = {
		total: r3.call(p(Q, this)),
		stale: !!m(m4, this) && (m(m4, this).stale || !!m(h4, this)),
		pending: e > 0,
		delayed: t,
		error: n
	}, i = JSON.stringify({
		...r,
		error: n?.message
	});
	for (let e of m(p4, this)) e.last !== i && (e.last = i, queueMicrotask(() => m(p4, this).has(e) && e.changed(r)));
}
var c3 = 24, l3 = 4, u3 = 10, d3 = /* @__PURE__ */ new WeakSet(), f3 = class {
	constructor() {
		v(this, d3), T(this, "region", u("span", "rising"));
	}
	add(e, t) {
		if (document.hidden || !globalThis.matchMedia?.("(prefers-reduced-motion:no-preference)").matches) return;
		let n = c3 - this.region.childElementCount - (t ? 0 : l3), r = Math.min(e, u3, n);
		for (let e = 0; e < r; e++) p(d3, this, p3).call(this, t, s2 * e / r);
	}
};
function p3(e, t) {
	let n = re();
	n.setAttribute("part", "rising-heart");
	let [r, i, a] = [
		2 * Math.random() - 1,
		e ? 1.15 : .65 + .3 * Math.random(),
		6 + 2 * Math.random()
	], o = (e, t, n) => `translate(${r * e}em,${-a * t}em) rotate(${r * e * 14}deg) scale(${i * n})`;
	e || (n.style.filter = `hue-rotate(${Math.round(80 * Math.random() - 45)}deg) brightness(1.2)`), this.region.append(n);
	let s = n.animate([
		{
			transform: o(0, 0, .3),
			opacity: 0
		},
		{
			transform: o(.7, .16, 1),
			opacity: 1,
			offset: .12
		},
		{
			transform: o(1.3, .62, 1),
			opacity: .85,
			offset: .58
		},
		{
			transform: o(.7, 1, .85),
			opacity: 0
		}
	], {
		duration: 1800 + 600 * Math.random(),
		delay: t
	});
	s.onfinish = s.oncancel = () => n.remove();
}
// client/src/like-hearts-element.ts
var m3, h3 = ":host{position:relative;display:inline-flex;align-items:center}:host([hidden]),[part=message]:empty{display:none!important}button{display:grid;place-items:center;flex:none;width:max(44px,2.75em);height:max(44px,2.75em);padding:0;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation;-webkit-tap-highlight-color:#0000}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.5em;height:1.5em;color:var(--like-color,#d6336c);fill:currentColor;stroke:none}[part=count]{margin-inline:.6em .3em;font-variant-numeric:tabular-nums;white-space:nowrap;-webkit-user-select:none;user-select:none}:host([stale]) [part=count]{opacity:.6}[part=rising]{position:relative;z-index:1;width:1.5em;height:1.5em;margin-inline-end:1.5em;flex:none;pointer-events:none}[part=rising] svg{position:absolute;inset:0;width:100%;height:100%;opacity:0;stroke:#fffc;stroke-width:1}" + av + "@media(prefers-reduced-motion:no-preference){button svg{transition:scale .15s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){svg{color:Highlight}}", g3 = {
	delayed: "Not sent yet. Your hearts will be sent later.",
	failed: "Some hearts were not saved.",
	ticket: "Reload the page to send hearts."
}, _3 = /* @__PURE__ */ new WeakMap(), e6 = /* @__PURE__ */ new WeakMap(), t6 = /* @__PURE__ */ new WeakMap(), n6 = /* @__PURE__ */ new WeakMap(), r6 = /* @__PURE__ */ new WeakMap(), i6 = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), a6 = class extends pc {
	constructor(...e) {
		super(...e), v(this, $), f(this, _3, void 0), f(this, e6, {}), f(this, t6, {}), f(this, n6, 0), f(this, r6, !1), f(this, i6, void 0);
	}
	connectedCallback() {
		ie(this, [
			"video",
			"ticket",
			"gateway"
		]), m(_3, this) ?? h(_3, this, p($, this, o6).call(this)), p($, this, c6).call(this);
	}
	disconnectedCallback() {
		p($, this, s6).call(this);
	}
	attributeChangedCallback() {
		m(_3, this) && p($, this, s6).call(this);
	}
};
function o6() {
	let e = {
		button: u("button", "button"),
		count: u("span", "count"),
		rising: new f3()
	}, t = new pv(e.button);
	return e.count.id = "count", e.button.setAttribute("aria-describedby", "count"), e.button.append(re()), e.button.onclick = () => p($, this, u6).call(this), ee(this, h3, e.button, e.count, e.rising.region, t.region), {
		...e,
		message: t
	};
}
function s6() {
	m(r6, this) || (h(r6, this, !0), queueMicrotask(() => {
		h(r6, this, !1), p($, this, c6).call(this);
	}));
}
function c6() {
	let e = m(i6, this);
	h(i6, this, void 0), this.isConnected && p($, this, l6).call(this), e?.();
}
function l6() {
	let { button: e, message: t } = m(_3, this);
	e.disabled = ae(this.getAttribute("disabled")), e.setAttribute("aria-label", `${this.getAttribute("label") || "Send a heart"} ${this.getAttribute("subject") ?? ""}`.trim());
	let [n, r] = [this.videoId, this.gateway ?? m3.defaultGateway];
	if (n !== m(e6, this).id || r !== m(e6, this).gateway) {
		h(e6, this, {
			id: n,
			gateway: r
		}), p($, this, d6).call(this, {}), t.say("");
		try {
			n !== void 0 && (m(e6, this).hearts = new n3(n, { gateway: r }));
		} catch (e) {
			p($, this, d6).call(this, { error: e });
		}
	}
	p($, this, d6).call(this, m(t6, this));
	let { hearts: i } = m(e6, this);
	if (!i) return;
	i.counter.setTicket(n, this.ticket);
	let a = [i.follow((e) => p($, this, d6).call(this, e)), i.counter.prefer(n)];
	h(i6, this, () => a.forEach((e) => e()));
}
function u6() {
	var e;
	if (m(r6, this) && p($, this, c6).call(this), !m(e6, this).hearts?.tap()) return p($, this, f6).call(this, "failed");
	h(n6, this, (e = m(n6, this), ++e)), m(_3, this).rising.add(1, !0);
}
function d6(e) {
	let [{ total: t, stale: n, pending: r, delayed: i, error: o }, s] = [e, m(t6, this)], { count: c, rising: l } = m(_3, this);
	h(t6, this, e), c.textContent = le(this, t), t !== void 0 && s.total !== void 0 && l.add(t - s.total - m(n6, this), !1), h(n6, this, 0);
	for (let [e, t] of Object.entries({
		pending: r,
		delayed: i,
		stale: n
	})) d(this, e, t ? "" : null);
	d(this, "error", o?.message), pe(this, o, s.error);
	let ee = o && o.message !== s.error?.message, te = a(o) && !(r && m(e6, this).hearts?.counter.tickets.renewal);
	s.pending && !r && o && "kind" in o ? p($, this, f6).call(this, te ? "ticket" : "failed") : (!i != !s.delayed || i && ee || s.error && !o) && p($, this, f6).call(this, i ? te ? "ticket" : "delayed" : void 0), ee && me(this, o);
}
function f6(e) {
	m(_3, this).message.say(e ? this.getAttribute(`${e}-text`) ?? g3[e] : "");
}
m3 = a6, T(a6, "observedAttributes", [
	"video",
	"ticket",
	"gateway",
	"label",
	"subject",
	"compact",
	"lang",
	"disabled"
]), T(a6, "defaultGateway", "");
// client/src/embed-button.ts
var p6 = import.meta.url, m6 = new URL(".", p6).href;
o2.viewer ??= iv(m6), a6.defaultGateway = m6, e("like-hearts", a6);
export { n3 as Hearts, o2 as LikeButtonElement, E as LikeError, h1 as Viewer, cl as renewTickets };
