// client/src/attempt.ts
function c(e) {
	try {
		return e();
	} catch {}
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function gt(e) {
	"@babel/helpers - typeof";
	return gt = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, gt(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function O(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (gt(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (gt(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return gt(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/like-error.ts
var A = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), O(this, "kind", void 0), O(this, "retryAfter", void 0), O(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, i = (e) => e?.kind === "ticket", 
// client/src/log.ts
a = /* @__PURE__ */ new Set();
function o(e, t, ...n) {
	a.has(String(t)) || (a.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var s = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function l(e, t, ...n) {
	let r = c(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => u(e)) : u(e);
}
var ee = 30;
function u(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > ee) && o("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function te(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function ne() {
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
function re(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function ie(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function d(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ae = (e) => e !== null && e !== "false", oe = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), se = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ce(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ce(e.getRootNode().host));
	return c(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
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
	if (d(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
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
	})) && (o("error", t), n && o("warn", n));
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
async function pt(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var mt = 4, ht = 2, t = globalThis, _t = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), en = /* @__PURE__ */ new Map(), tn = /* @__PURE__ */ new Set(), nn, rn = (e) => c(() => new URL(e, _?.baseURI).origin) ?? "";
function an({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? mt : ht, a = rn(e), o = [..._t.values()].filter((e) => rn(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let l = en.get(a);
	return l === void 0 ? (nn ??= c(on), tn.add(n), !1) : !l.startsWith("http/1");
}
function on() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = rn(t);
			n === "fetch" && en.set(e, r || en.get(e) || "");
		}
		let t = [...tn];
		tn.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function v(e, t) {
	he(e, t), t.add(e);
}
var sn = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakSet(), ln = class extends EventTarget {
	constructor(e) {
		super(), v(this, cn), O(this, "readyState", 0), O(this, "onerror", void 0), f(this, sn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		p(cn, this, un).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, m(sn, this).abort();
	}
};
async function un(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: m(sn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) p(cn, this, dn).call(this, e);
	}
}
function dn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var fn = 20, pn = 5e3, mn = 3e4, hn = 2, gn = () => !!c(() => navigator.serviceWorker.controller), _n = (e) => JSON.parse(e.data), y = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakSet(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = class {
	constructor(e, t = 5e3) {
		v(this, sr), O(this, "works", !1), f(this, y, void 0), f(this, er, void 0), f(this, tr, new rt()), f(this, nr, !1), f(this, rr, void 0), f(this, ir, 1e400), f(this, ar, void 0), f(this, or, void 0), f(this, cr, () => {
			m(nr, this) && this.open();
		}), f(this, lr, () => {
			h(ar, this, void 0);
			let e = m(y, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(lr, this)), e && _?.addEventListener("visibilitychange", m(lr, this)), e && !_?.hidden) return m(y, this).begin();
			p(sr, this, dr).call(this), clearTimeout(m(or, this)), h(or, this, void 0), m(y, this).end?.();
		}), h(y, this, e), h(er, this, t);
	}
	get opened() {
		return m(or, this) !== void 0;
	}
	update() {
		m(ar, this) ?? h(ar, this, setTimeout(m(lr, this), fn));
	}
	open() {
		p(sr, this, dr).call(this), this.opened || this.pollLater();
		let e = m(y, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: m(y, this).lowPriority
		};
		h(nr, this, m(tr, this).waits || !an(t, m(cr, this)));
		let n = !m(nr, this) && c(() => ((e) => gn() ? new ln(e) : new EventSource(e))(e));
		if (!n) return !1;
		h(rr, this, n), _t.set(this, t), h(ir, this, Date.now() + mn);
		let r = 1e400, i = () => h(ir, this, Date.now() + hn * r);
		n.addEventListener("heartbeat", (e) => {
			r = _n(e).every, i();
		});
		for (let [e, t] of Object.entries(m(y, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, m(tr, this).worked(), i(), t(_n(e));
		});
		return n.onerror = () => {
			gn() && n.close(), n.readyState === 2 && m(tr, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, h(ir, this, Date.now() + mn);
		}, !0;
	}
	pollLater(e = m(er, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(or, this)), h(or, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(ir, this);
			e && this.works && m(y, this).silent?.(), (e || m(nr, this) || m(rr, this)?.readyState === 2 || Date.now() > t + pn) && this.open(), m(y, this).poll();
		}, e));
	}
};
function dr() {
	m(rr, this)?.close(), h(rr, this, void 0), _t.delete(this), h(nr, this, !1), h(ir, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var fr = 100, pr = 5e3, b = /* @__PURE__ */ new WeakMap(), mr = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), hr = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), ri = /* @__PURE__ */ new WeakMap(), ii = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakSet(), ai = class {
	constructor(e) {
		v(this, C), f(this, b, void 0), f(this, mr, /* @__PURE__ */ new Map()), f(this, x, void 0), f(this, hr, new rt()), f(this, gr, /* @__PURE__ */ new Set()), f(this, _r, /* @__PURE__ */ new Set()), f(this, S, /* @__PURE__ */ new Set()), f(this, ei, /* @__PURE__ */ new Map()), f(this, ti, 0), f(this, ni, void 0), f(this, ri, !1), f(this, ii, 0), h(b, this, e), h(x, this, new ur({
			wanted: () => ui.call(p(C, this)),
			begin: () => p(C, this, si).call(this),
			end: () => this.end(),
			url: () => (h(ei, this, new Map([...m(S, this)].map((t) => [t, e.tickets.of(t)]))), m(S, this).size > 0 ? e.url([...m(S, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(C, this, pi).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, m(ei, this).get(n), "it has expired", !0);
				}
			},
			silent: () => this.fresh(!0),
			poll: () => p(C, this, fi).call(this, (e) => !m(x, this).works || !m(S, this).has(e))
		})), e.tickets.listen((e) => p(C, this, oi).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(st(e, (e, t) => a.push(setTimeout(() => ea(i, e, t)))));
		for (let e of o) {
			let n = m(mr, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(mr, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), m(b, this).tickets.hides(e) && a.push(setTimeout(() => p(C, this, oi).call(this, e)));
		}
		return m(x, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = m(mr, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && m(mr, this).delete(e);
			}
			m(x, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return m(_r, this).add(t), p(C, this, li).call(this, fr), () => void m(_r, this).delete(t);
	}
	end() {
		clearTimeout(m(ni, this)), h(ni, this, void 0), h(ti, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => m(b, this).tickets.hides(e)) || m(hr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(b, this).cachedFor), r = m(ii, this);
		for (let t of e) m(gr, this).add(t);
		try {
			var i;
			let r = await m(b, this).counts(e, (e, t) => p(C, this, mi).call(this, e, t), t);
			return m(hr, this).worked(), h(ii, this, (i = m(ii, this), ++i)), p(C, this, pi).call(this, r, n), ui.call(p(C, this)) || m(x, this).update(), !r.stale && !e.some((e) => m(b, this).tickets.hides(e));
		} catch (t) {
			m(hr, this).failed(t), !m(x, this).works && r === m(ii, this) && this.fresh(!0);
			for (let n of e) p(C, this, mi).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(gr, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(ri, this) && (h(ri, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(mr, this).values()) e.likes && p(C, this, hi).call(this, e, e.likes);
	}
};
function oi(e) {
	let { tickets: t } = m(b, this), n = m(mr, this).get(e);
	if ((t.hides(e) || t.of(e) !== m(ei, this).get(e)) && m(S, this).delete(e), n) {
		t.hides(e) && (n.cutOff = !0, n.likes && p(C, this, hi).call(this, n, n.likes));
		for (let r of [...n.followers]) t.hides(e) ? ea(r, t.errorOf(e), e) : r.told.delete(e);
		m(x, this).update();
	}
}
function si() {
	let e = !m(x, this).opened;
	p(C, this, ci).call(this), p(C, this, fi).call(this, () => e);
}
function ci() {
	let { opened: e } = m(x, this), t = new Set([...m(_r, this)].map(({ id: e }) => e)), n = p(C, this, di).call(this, _i), r = m(b, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(S, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(S, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ti, this)) return p(C, this, li).call(this, Math.min(m(ti, this) - Date.now(), pr));
		h(ti, this, Date.now() + pr);
	}
	h(S, this, new Set(r)), m(x, this).open();
}
function li(e) {
	m(x, this).opened && (m(ni, this) ?? h(ni, this, setTimeout(() => {
		h(ni, this, void 0), p(C, this, ci).call(this);
	}, e)));
}
function ui() {
	return p(C, this, di).call(this, (e) => _i(e) || gi(e)).length > 0;
}
function di(e) {
	return [...m(mr, this)].flatMap(([t, n]) => !m(b, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function fi(e) {
	let t = p(C, this, di).call(this, (t, n) => !m(gr, this).has(n) && (gi(t) || _i(t) && e(n)));
	this.read(t, m(x, this).works && t.some((e) => m(S, this).has(e)));
}
function pi({ videos: e, stale: t = m(ri, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(x, this).works ? m(ri, this) : t, n);
	for (let t of e) {
		let e = m(mr, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= m(b, this).tickets.hides(t.id), p(C, this, hi).call(this, e, t));
	}
}
function mi(e, t) {
	let n = m(mr, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ea(r, e, t);
}
function hi(e, t) {
	let n = this.shown({
		...t,
		stale: m(ri, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var gi = ({ likes: e, cutOff: t }) => !e || !!t, _i = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ea({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ta = ({ from: e, to: t }) => e || t ? "now" : "both", na = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function ra(e) {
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
var ia = 1e4, aa = 35e3;
async function oa(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? ia : aa)
		});
	} catch {
		let t = `COUNTER_${r ? "GATEWAY" : "API"}_ORIGINS`, n = globalThis.location?.protocol === "file:" ? "a file: serve this page over HTTP" : `this page's origin (${t})`;
		throw new A("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new A(s?.refused ? "ticket" : "failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : et(i), o);
}
var sa = (e) => String(e).replace(/\/+$/, ""), ca = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/tickets.ts
la = (e) => Number.parseInt(e, 10) || 1e400, ua = /* @__PURE__ */ new WeakMap(), da = /* @__PURE__ */ new WeakMap(), fa = /* @__PURE__ */ new WeakSet(), pa = class {
	constructor() {
		v(this, fa), f(this, ua, /* @__PURE__ */ new Map()), f(this, da, /* @__PURE__ */ new Set());
	}
	offer(e, t) {
		if (!(t = t?.trim())) return;
		let n = p(fa, this, ma).call(this, e);
		n.bad.has(t) || n.good.includes(t) || (n.good = [t, ...n.good].sort((e, t) => la(t) - la(e) || 0), n.error && (n.error = void 0, n.hidden = !1, p(fa, this, ha).call(this, e)));
	}
	of(e) {
		return m(ua, this).get(e)?.good[0];
	}
	refuse(e, t, n, r) {
		let i = p(fa, this, ma).call(this, e);
		i.bad.add(t), i.good = i.good.filter((e) => e !== t), i.good.length === 0 && (i.error ??= new A("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${n}`, void 0, 403), i.hidden ||= r), p(fa, this, ha).call(this, e);
	}
	errorOf(e) {
		return m(ua, this).get(e)?.error;
	}
	hides(e) {
		return !!m(ua, this).get(e)?.hidden;
	}
	listen(e) {
		return m(da, this).add(e), () => void m(da, this).delete(e);
	}
};
function ma(e) {
	let t = m(ua, this).get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set()
	};
	return m(ua, this).set(e, t), t;
}
function ha(e) {
	for (let t of [...m(da, this)]) t(e);
}
// client/src/gateway.ts
var ga = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), _a = (e) => e.toISOString?.() ?? String(e), eo = /* @__PURE__ */ new WeakMap(), to = /* @__PURE__ */ new WeakMap(), no = /* @__PURE__ */ new WeakMap(), ro = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), io = class {
	constructor(e = "", t = 200, n) {
		v(this, w), O(this, "tickets", new pa()), f(this, eo, void 0), f(this, to, void 0), f(this, no, void 0), f(this, ro, (e) => this.tickets.of(e)), h(eo, this, sa(e)), h(to, this, t), h(no, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = g) {
		let n = st(e, t), r = await p(w, this, ao).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.errorOf(e) ?? ot(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ga(r)
		};
	}
	async history(e, t = {}) {
		st([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(w, this, oo).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: m(ro, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return st([e], g), p(w, this, oo).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: m(ro, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return ra(await p(w, this, oo).call(this, "videos/trending", {
			...e,
			window: na(e),
			of: ta(e)
		}));
	}
	async totals(e, t) {
		let n = await p(w, this, ao).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ga(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(w, this, so).call(this, `${t}/stream?${ft(e, m(ro, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return p(w, this, so).call(this, "videos/trending/stream", {
			window: na(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ta(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ut(e, m(to, this), m(ro, this));
	}
};
async function ao(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, m(ro, this).call(this, e)]));
		try {
			r.push(await p(w, this, oo).call(this, `${e}?${ft(i, m(ro, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, t.get(e), e === s[0] ? o : "it is missing, wrong or expired", !0);
			r.push(...await p(w, this, ao).call(this, e, i, n));
		}
	}
	return r;
}
async function oo(e, t) {
	let n = m(no, this), r = {
		...c(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ia)
	}, i = await fetch(p(w, this, so).call(this, e, t), r);
	if (i.ok) return pt(i);
	let { detail: a, refused: o } = await i.json().catch(() => ({}));
	throw Object.assign(Error(`like counter: ${a ?? `the gateway answered ${i.status}`}`, { cause: i }), {
		detail: a,
		refused: o
	});
}
function so(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, _a(t)]]);
	return `${m(eo, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var co = 1e3, lo = /* @__PURE__ */ new WeakMap(), uo = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), fo = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), po = class {
	constructor(e) {
		v(this, D), f(this, lo, void 0), f(this, uo, /* @__PURE__ */ new Set()), f(this, T, new ur({
			wanted: () => m(uo, this).size > 0,
			begin: () => p(D, this, mo).call(this),
			end: () => p(D, this, ho).call(this),
			url: () => m(lo, this).url,
			events: {
				feed_state: ({ stale: e }) => p(D, this, es).call(this, e),
				trending: (e) => p(D, this, _o).call(this, e)
			},
			silent: () => p(D, this, es).call(this, !0),
			poll: () => void p(D, this, go).call(this),
			lowPriority: !0
		})), f(this, fo, new rt()), f(this, E, void 0), h(lo, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(E, this) && t(m(E, this)), m(uo, this).add(t), m(T, this).update(), () => {
			m(uo, this).delete(t), m(T, this).update();
		};
	}
};
function mo() {
	m(T, this).opened || m(T, this).pollLater(m(T, this).open() ? co : 0);
}
function ho() {
	m(uo, this).size === 0 && h(E, this, void 0);
}
async function go() {
	if (m(T, this).works && m(E, this) || m(fo, this).waits) return;
	let e = m(E, this);
	try {
		let t = await m(lo, this).request();
		m(fo, this).worked(), m(T, this).opened && (!m(T, this).works || m(E, this) === e) && p(D, this, ts).call(this, t);
	} catch (e) {
		m(fo, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), m(T, this).works || p(D, this, es).call(this, !0);
	}
}
function _o(e) {
	p(D, this, ts).call(this, ra(e));
}
function es(e) {
	m(E, this) && p(D, this, ts).call(this, {
		...m(E, this),
		stale: e
	});
}
function ts({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(E, this))) {
		h(E, this, r);
		for (let e of [...m(uo, this)]) e(r);
	}
}
// client/src/windows.ts
var ns = {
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
}, rs = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakMap(), os = class extends ai {
	constructor(...e) {
		super(...e), f(this, is, -1e400), f(this, as, void 0);
	}
	fresh(e, t) {
		!e && t && h(is, this, Math.max(m(is, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(is, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(as, this) ?? h(as, this, setTimeout(() => {
			h(as, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(as, this)), h(as, this, void 0);
	}
}, 
// client/src/index.ts
ss = (e) => console.error(e), cs = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), ls = /* @__PURE__ */ new WeakMap(), us = /* @__PURE__ */ new WeakMap(), ds = /* @__PURE__ */ new WeakMap(), fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakSet(), ms = class extends io {
	constructor(...e) {
		super(...e), v(this, ps), f(this, ls, new os({
			counts: (e, t) => p(ps, this, hs).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: ns,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, us, new ai({
			counts: (e, t, n) => p(ps, this, gs).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...ns,
				totals: cs
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(ds, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, ds, !0), f(this, fs, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ss) {
		return m(ls, this).follow(e, t, n);
	}
	followTotals(e, t, n = ss, { live: r = !0 } = {}) {
		return m(us, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(us, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(ls, this), m(us, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = m(fs, this).get(n) ?? new po(i);
		return m(fs, this).set(n, a), a.follow(t);
	}
};
async function hs(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(rs)
	};
}
async function gs(e, t, n) {
	try {
		if (m(ds, this)) return cs(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(ps, this, hs).call(this, e, t);
	return h(ds, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, _s = n[Symbol.for("like-counter 2")] ??= /* @__PURE__ */ new Map();
function ec(e) {
	let t = sa(e), n = _s.get(t) ?? new ms(t);
	return _s.set(t, n), n;
}
// client/src/no-gateway.ts
var tc = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), nc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
rc, ic = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", ac = ({ cause: e, name: t }) => e instanceof Response ? tc(e.status) : t !== "Error", oc = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), r = class extends s {
	constructor(...e) {
		super(...e), v(this, k), f(this, oc, void 0), f(this, sc, {}), f(this, cc, {}), f(this, lc, void 0), f(this, uc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(uc, this, e), d(this, "video", e);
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
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || l(this, ic, ne(), te("span", "count"), document.createElement("i")), p(k, this, dc).call(this);
	}
	disconnectedCallback() {
		m(oc, this)?.call(this), h(oc, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(lc, this, se(n)), m(oc, this) && (e === "video" || e === "gateway" || e === "live" ? p(k, this, dc).call(this) : e === "ticket" ? p(k, this, fc).call(this) : n !== t && p(k, this, pc).call(this, m(cc, this)));
	}
};
function dc() {
	m(oc, this)?.call(this);
	let e = ie(this, m(uc, this)), t = sa(this.gateway ?? rc.gatewayOf(this)), n = ec(t), r = m(sc, this);
	h(sc, this, {
		id: e,
		counter: n
	}), p(k, this, fc).call(this), r.id !== void 0 && e !== r.id && h(lc, this, void 0), p(k, this, pc).call(this, e === r.id && n === r.counter ? m(cc, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => p(k, this, pc).call(this, e), (e) => {
		p(k, this, pc).call(this, {
			...m(cc, this),
			stale: (m(cc, this).total ?? m(lc, this)) !== void 0,
			error: e
		}), me(this, e, ac(e) ? nc(t) : void 0);
	}, { live: !oe(this, "live") }), a = e === void 0 ? void 0 : fe(this, () => n.prefer(e));
	h(oc, this, () => {
		i(), a?.();
	});
}
function fc() {
	queueMicrotask(() => {
		let { id: e, counter: t } = m(sc, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function pc(e) {
	pe(this, e.error, m(cc, this).error);
	let { total: t = m(lc, this), stale: n, error: r } = h(cc, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = le(this, t), a.textContent = t === void 0 ? "" : ` ${p(k, this, mc).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function mc(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ce(this)).select(e)}`) ?? t;
}
rc = r, O(r, "observedAttributes", [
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
]), O(r, "gatewayOf", () => ""), r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var hc = 6e4, gc = 5e3, _c = {
	first: 500,
	last: 3e4
}, el = 6e4, tl = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakMap(), il = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), al = /* @__PURE__ */ new WeakMap(), ol = /* @__PURE__ */ new WeakMap(), sl = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), fl = class e {
	constructor(e) {
		v(this, z), f(this, tl, void 0), f(this, j, void 0), f(this, M, void 0), f(this, N, 0), f(this, P, "idle"), f(this, nl, void 0), f(this, F, void 0), f(this, rl, void 0), f(this, il, void 0), f(this, I, []), f(this, al, 0), f(this, ol, 0), f(this, sl, !1), f(this, cl, 0), f(this, L, 0), f(this, ll, 0), f(this, R, []), f(this, ul, void 0), f(this, dl, void 0), h(tl, this, e);
	}
	get liked() {
		return m(P, this) === "await" ? m(nl, this).liked : m(P, this) === "write" ? m(M, this).liked : m(j, this);
	}
	get pending() {
		return m(P, this) !== "idle";
	}
	get unsent() {
		return m(P, this) === "write" && m(M, this).until ? m(M, this) : void 0;
	}
	get trace() {
		return {
			at: m(N, this),
			liked: this.liked,
			receipts: m(I, this),
			unanswered: m(P, this) === "write" || m(P, this) === "await"
		};
	}
	get watch() {
		let e = m(P, this) !== "write" && m(M, this)?.until;
		return {
			at: m(N, this),
			click: e ? m(M, this) : void 0,
			lost: m(R, this)
		};
	}
	get delayed() {
		return m(P, this) === "write" && m(sl, this);
	}
	get clickError() {
		return m(ul, this);
	}
	get readError() {
		return m(dl, this);
	}
	get due() {
		return m(F, this) ? 1e400 : m(P, this) === "await" ? Math.max(m(cl, this), m(nl, this).until) : m(P, this) === "write" ? m(al, this) : m(cl, this);
	}
	busy(e) {
		return this.pending || m(R, this).some(({ until: t }) => e < t + gc);
	}
	assume(e) {
		m(j, this) ?? h(j, this, e);
	}
	press(e, t, n) {
		p(z, this, ml).call(this, {
			liked: e,
			at: Math.max(t, m(N, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		p(z, this, pl).call(this, e.at) && (n && p(z, this, gl).call(this, {
			...e,
			until: t + hc
		}), p(z, this, ml).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(P, this) !== "write" && p(z, this, pl).call(this, e)) {
			if (h(N, this, e), h(M, this, void 0), h(ul, this, void 0), h(I, this, [.../* @__PURE__ */ new Set([...m(I, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(P, this, "await"), h(nl, this, {
					liked: t,
					at: e,
					until: n + gc
				}), p(z, this, gl).call(this, {
					liked: t,
					at: e,
					until: n + hc
				});
			} else h(j, this, t), h(P, this, m(I, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) p(z, this, gl).call(this, e);
		m(P, this) === "write" || e < m(N, this) || (e > m(N, this) && h(M, this, void 0), !t || e === m(N, this) && m(ul, this) || (h(N, this, e), m(M, this) ?? h(M, this, t)));
	}
	leave(e, t = !1) {
		if (m(P, this) !== "write") return;
		let n = m(M, this);
		if (t && m(F, this)?.click === n) return;
		m(F, this) && p(z, this, gl).call(this, {
			...m(F, this).click,
			until: e + hc
		});
		let r = m(R, this).some(({ liked: e }) => e !== n.liked), i = m(L, this) === 0 && e >= m(ol, this);
		if (m(rl, this)?.liked !== n.liked && (r || i)) return p(z, this, gl).call(this, {
			...n,
			until: e + hc
		}), h(rl, this, n), n;
	}
	restored(t) {
		if (m(P, this) === "write" && !t) return this;
		let n = new e(m(tl, this));
		return h(j, n, this.liked), h(I, n, m(I, this)), this.pending && h(P, n, "verify"), n;
	}
	hurry() {
		h(al, this, m(ol, this));
	}
	letGo() {
		m(M, this) && h(M, this, {
			liked: m(M, this).liked,
			at: m(M, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(il, this, void 0), h(cl, this, 0), t && m(I, this).push(t), n && p(z, this, gl).call(this, n), e && (m(F, this) && m(F, this).click.liked !== e.liked && (m(F, this).crossed = !0), e.at > m(N, this) || e.at === m(N, this) && (e.liked || !m(M, this)?.liked) ? (h(N, this, e.at), h(M, this, e), h(j, this, e.liked), h(ul, this, void 0), h(L, this, 0), m(F, this) || h(P, this, "idle")) : m(M, this) && m(M, this).liked !== e.liked && p(z, this, eu).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return m(P, this) === "write" ? (h(L, this, (t = m(L, this), ++t)), h(rl, this, m(M, this)), h(F, this, {
			click: m(M, this),
			covers: m(I, this).length,
			crossed: !1
		}), { write: m(M, this) }) : (h(cl, this, 1e400), h(il, this, { after: m(I, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(F, this), a = n.liked === m(M, this).liked;
		if (h(F, this, void 0), h(rl, this, void 0), h(cl, this, h(ll, this, 0)), h(sl, this, typeof e != "string"), typeof e == "string") return m(I, this).splice(0, r, e), h(j, this, n.liked), a && !i && h(P, this, "verify"), {
			click: a ? m(M, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (m(M, this).until ?? 0), c = a && !s && (o > el || m(L, this) >= 5);
		return (s || o <= el) && (h(ol, this, t + o), h(al, this, t + (c ? o : p(z, this, tu).call(this, m(L, this), o)))), c && (h(sl, this, !1), h(P, this, "idle"), h(M, this, void 0), h(ul, this, e)), o < 1e400 && e.status !== 429 ? { lost: p(z, this, gl).call(this, {
			...n,
			until: t + hc
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(il, this) && (h(il, this, void 0), h(dl, this, t instanceof A ? t : void 0), t instanceof A ? p(z, this, _l).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(j, this) ?? h(j, this, t.liked), p(z, this, _l).call(this, 0, r)) : (h(ll, this, 0), m(I, this).shift(), t.abandoned && m(I, this).length === 0 && t.liked !== m(j, this) && h(ul, this, new A("failed", "the click could not be confirmed")), m(I, this).length === 0 ? p(z, this, hl).call(this, t.liked, n, r) : h(cl, this, 0)), !0);
	}
};
function pl(e) {
	return e > m(N, this) || e === m(N, this) && m(P, this) === "await";
}
function ml(e) {
	h(N, this, e.at), h(M, this, e), h(L, this, 0), this.hurry(), p(z, this, eu).call(this);
}
function hl(e, t, n) {
	let r = m(M, this)?.liked === !e;
	h(j, this, e);
	let i = m(R, this).some((n) => n.liked === e && n.at <= m(N, this) && t < n.until + 6e4);
	if (h(R, this, m(R, this).filter(({ until: e }) => t < e)), r && i && (m(L, this) < 5 || n < (m(M, this).until ?? 0))) return h(al, this, Math.max(m(al, this), n + p(z, this, tu).call(this, m(L, this), 0))), p(z, this, eu).call(this);
	r && !e && this.pending && h(ul, this, new A("refused", "the like was not counted; the viewer may be at a limit")), r || h(L, this, 0), m(R, this).some((t) => t.liked !== e) && h(cl, this, n + gc), h(P, this, "idle");
}
function gl(e) {
	return m(R, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || h(R, this, [...m(R, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function _l(e, t) {
	var n;
	(h(ll, this, (n = m(ll, this), ++n)) >= 5 || e === void 0) && h(P, this, "idle"), e !== void 0 && h(cl, this, t + p(z, this, tu).call(this, m(ll, this), Math.min(e, el)));
}
function eu() {
	h(P, this, "write"), h(il, this, h(ul, this, void 0));
}
function tu(e, t) {
	return Math.max(t, Math.min(_c.first * 2 ** (e - 1), _c.last)) * (1 + m(tl, this).call(this) / 2);
}
// client/src/count.ts
var nu = 1e4, ru = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), iu = /* @__PURE__ */ new WeakMap(), au = /* @__PURE__ */ new WeakMap(), ou = /* @__PURE__ */ new WeakSet(), su = class {
	constructor() {
		v(this, ou), f(this, ru, void 0), f(this, B, void 0), f(this, V, void 0), f(this, iu, !1), f(this, au, void 0);
	}
	get held() {
		return m(V, this) === void 0 ? void 0 : {
			others: m(B, this),
			until: m(V, this)
		};
	}
	get due() {
		return m(V, this) ?? 1e400;
	}
	hold(e) {
		m(B, this) ?? h(B, this, p(ou, this, cu).call(this, e) ?? m(au, this)?.others), h(V, this, 1e400);
	}
	mark(e) {
		m(au, this) ?? h(au, this, { others: m(B, this) ?? p(ou, this, cu).call(this, e) });
	}
	checked(e) {
		e && m(au, this) && this.hold(void 0), h(au, this, void 0);
	}
	resume({ others: e, until: t }) {
		m(B, this) ?? h(B, this, m(au, this)?.others), h(V, this, Math.max(m(V, this) ?? 0, t)), e !== void 0 && (h(B, this, Math.max(m(B, this) ?? e, e)), h(iu, this, !0));
	}
	release() {
		h(B, this, h(V, this, void 0)), h(iu, this, !1);
	}
	update(e, t, n) {
		h(ru, this, e), m(V, this) !== void 0 && h(V, this, t ? 1e400 : Math.min(m(V, this), n + nu)), m(B, this) !== void 0 && e !== void 0 && (h(B, this, Math.max(m(B, this), e - 1)), m(iu, this) || h(B, this, Math.min(m(B, this), e)));
	}
	agrees(e) {
		return m(B, this) !== void 0 && e !== void 0 && this.shown(e) === m(ru, this);
	}
	shown(e) {
		if (m(ru, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(B, this) === void 0 || e === void 0 ? m(ru, this) : m(B, this) + t);
	}
};
function cu(e) {
	return m(ru, this) === void 0 || e === void 0 ? void 0 : m(ru, this) - Number(e);
}
// client/src/json.ts
function lu(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var uu = /* @__PURE__ */ new WeakMap(), du = class {
	constructor(e, t) {
		f(this, uu, void 0), h(uu, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return fu((t) => JSON.parse(t.getItem(m(uu, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(uu, this) + e;
		return !!fu((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, lu(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (fu((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(m(uu, this))).map((e) => e.slice(m(uu, this).length));
	}
}, fu = (e) => c(() => _ && e(localStorage)), pu = 36e5, mu = /* @__PURE__ */ new WeakMap(), hu = class {
	constructor(e, t) {
		f(this, mu, void 0), h(mu, this, new du(e, "count")), this.prune(t - pu);
	}
	ids() {
		return m(mu, this).names();
	}
	get(e) {
		return m(mu, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? m(mu, this).set(e, n) : a && m(mu, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		m(mu, this).sift(({ until: t }) => e < t);
	}
}, gu = 1e4, _u = /* @__PURE__ */ new WeakMap(), ed = /* @__PURE__ */ new WeakSet(), td = class {
	constructor(e) {
		v(this, ed), f(this, _u, void 0), h(_u, this, new du(e, "click"));
	}
	put(e) {
		return p(ed, this, nd).call(this, e) || m(_u, this).set(od(e), e);
	}
	remove(e) {
		p(ed, this, nd).call(this, e) || m(_u, this).set(od(e));
	}
	all(e) {
		return m(_u, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + gu));
	}
};
function nd(e) {
	return (m(_u, this).get(od(e))?.click?.at ?? 0) > e.click.at;
}
var rd = /* @__PURE__ */ new WeakMap(), id = class {
	constructor(e) {
		f(this, rd, void 0), h(rd, this, new du(e, "watch"));
	}
	get(e, t) {
		let n = m(rd, this).get(od(e));
		return n && ad(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		m(rd, this).set(od(e), ad(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		m(rd, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return m(rd, this).sift((t) => ad(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, ad = (e, t) => !!c(() => e.lost.some(({ until: e }) => t < e)), od = ({ who: e, id: t }) => lu([e, t]);
// client/src/token.ts
function sd(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var cd = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function ld(e) {
	let t = sd(e);
	if (!t) throw new A("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? lu(Object.entries(t).filter(([e]) => !cd.has(e))));
}
var ud = 864e5, 
// client/src/guest.ts
dd = "\0guest", fd = 864e5, pd = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), hd = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakSet(), gd = class {
	constructor(e) {
		v(this, U), f(this, pd, void 0), f(this, H, void 0), f(this, md, void 0), f(this, hd, !1), h(pd, this, e), h(H, this, new du(e.gateway, "guest"));
	}
	get exists() {
		return !!(nf.call(p(U, this)) ?? p(U, this, rf).call(this));
	}
	get possible() {
		return this.exists || m(H, this).set("probe", "0".repeat(64)) && m(H, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(U, this, rf).call(this);
		try {
			if (r) return await p(U, this, tf).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(nf.call(p(U, this)) ?? n)) throw e;
		}
		if (!nf.call(p(U, this)) && !m(H, this).set("secret", af())) throw new A("failed", "the browser's storage is full");
		(n || !m(md, this)) && h(md, this, p(U, this, ef).call(this, n, void 0, n && /\?.*/.exec(t)?.[0]).finally(() => h(md, this, void 0)));
		let { token: i, receipt: a } = await m(md, this);
		return n ? { receipt: a } : p(U, this, tf).call(this, "pass", i, e, t);
	}
	fetchToken() {
		m(hd, this) || !nf.call(p(U, this)) || p(U, this, rf).call(this) || (h(hd, this, !0), p(U, this, ef).call(this).catch(() => void 0));
	}
	async renew() {
		let e = p(U, this, rf).call(this);
		e && Date.now() >= e.since + fd && await p(U, this, ef).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(H, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(U, this, _d).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function _d(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(U, this, rf).call(this, e) ?? g(new A("failed", "another tab has moved the guest", 0));
		return p(U, this, tf).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(U, this, rf).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new A("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e, ticket: r } of a) await t(e, r) ? await n("DELETE", ca(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(H, this).set(e), e === "pass" && m(H, this).set("secret"));
}
async function ef(e, t, n = "") {
	let [r, i] = [nf.call(p(U, this)), p(U, this, rf).call(this)], a = await m(pd, this).send("POST", `/guests${n}`, t, r ? {
		secret: r,
		like: e
	} : void 0), [o, s] = [p(U, this, rf).call(this), ld(a.token)];
	if (o && o.token !== i?.token && !a.receipt) return { token: o.token };
	let c = o && ld(o.token) === s;
	return (!o || c || m(H, this).set(`former ${ld(o.token)}`, o)) && (m(H, this).set("pass", {
		...c && o,
		...a,
		since: Date.now()
	}), m(H, this).set(`former ${s}`)), a;
}
async function tf(e, t, n, r) {
	let i = await m(pd, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(U, this, rf).call(this, e), i];
	return o && a && ld(a.token) === ld(t) && m(H, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function nf() {
	return m(H, this).get("secret");
}
function rf(e = "pass") {
	return m(H, this).get(e);
}
var af = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
of = 36e5, sf = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), lf = class {
	constructor(e) {
		O(this, "receipt", void 0), f(this, sf, void 0), f(this, cf, /* @__PURE__ */ new Map()), h(sf, this, e);
	}
	forget() {
		this.receipt = void 0, m(cf, this).clear();
	}
	abandoned(e, t) {
		return t - (m(cf, this).get(e) ?? t) >= of;
	}
	async write(e, t, n) {
		let r = e === "PUT" ? t : void 0, { receipt: i } = await m(sf, this).request(e, t ? ca(t) + ((e) => e ? `?ticket=${encodeURIComponent(e)}` : "")(r && n) : "", r);
		if (typeof i != "string") throw new A("failed", "the answer of the API has no receipt");
		return this.keep(i);
	}
	keep(e) {
		return m(cf, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(ft(e), t);
		if (!Array.isArray(n)) throw new A("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return m(sf, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(sf, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(cf, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(cf, this).get(t) ?? -1e400) < of) throw new A("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
uf = /* @__PURE__ */ new WeakMap(), df = /* @__PURE__ */ new WeakMap(), ff = /* @__PURE__ */ new WeakMap(), pf = /* @__PURE__ */ new WeakMap(), mf = /* @__PURE__ */ new WeakSet(), hf = class {
	constructor(e = "", t) {
		v(this, mf), O(this, "gateway", void 0), f(this, uf, void 0), f(this, df, void 0), f(this, ff, void 0), f(this, pf, void 0), this.gateway = sa(e), h(uf, this, t);
	}
	prepare() {
		m(uf, this) === void 0 && p(mf, this, gf).call(this).catch(() => void 0);
	}
	expire() {
		h(ff, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(mf, this, gf).call(this).catch((e) => m(pf, this) ?? g(e))).guests;
		m(df, this) ?? h(df, this, oa(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(df, this).catch(() => p(mf, this, gf).call(this));
		return !!(m(pf, this) ?? h(pf, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return oa(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(uf, this) ?? (m(pf, this) ?? await p(mf, this, gf).call(this)).api;
		return oa(sa(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (m(uf, this) !== void 0) throw e;
			this.expire();
			let t = p(mf, this, gf).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new A("failed", "the API has moved", 0) : e;
		});
	}
};
function gf() {
	return m(ff, this) ?? h(ff, this, oa(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(pf, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var _f = 1e4, ep = /* @__PURE__ */ new WeakMap(), tp = /* @__PURE__ */ new WeakMap(), np = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), rp = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), ip = /* @__PURE__ */ new WeakMap(), ap = /* @__PURE__ */ new WeakMap(), op = /* @__PURE__ */ new WeakMap(), sp = /* @__PURE__ */ new WeakMap(), cp = /* @__PURE__ */ new WeakMap(), lp = /* @__PURE__ */ new WeakSet(), up = class {
	constructor(e, t, n) {
		v(this, lp), O(this, "gateway", void 0), O(this, "who", void 0), f(this, ep, void 0), f(this, tp, void 0), f(this, np, void 0), f(this, W, void 0), f(this, rp, void 0), f(this, G, void 0), f(this, ip, void 0), f(this, ap, !1), f(this, op, !0), f(this, sp, !1), f(this, cp, 0), h(rp, this, new hf(e.gateway, e.api)), this.gateway = m(rp, this).gateway, h(ep, this, e), h(tp, this, t), h(np, this, n), h(W, this, new gd(m(rp, this)));
	}
	async insist() {
		if (h(op, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(rp, this).expire(), h(G, this, void 0), clearTimeout(m(ip, this));
	}
	reset() {
		this.expire(), p(lp, this, pp).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(G, this) ?? h(G, this, p(lp, this, fp).call(this, p(lp, this, dp).call(this))), t = await e.catch((e) => new A("failed", `no token: ${String(e)}`, 0));
			if (e === m(G, this) || m(G, this) === void 0 && t instanceof A) {
				if (t instanceof A) throw this.expire(), t;
				return p(lp, this, pp).call(this, m(ep, this).name ?? (t === "\0guest" ? "\0guest" : t ? ld(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(cp, this), i = () => {
			if (this.who === null || r !== m(cp, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(G, this), this.who === dd];
			if (i(), s && !m(W, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(np, this).call(this) && m(rp, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(ep, this).name ?? "me")}`, l = await (s ? m(W, this).request(e, t, n) : m(rp, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof A)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(G, this) && (h(ap, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && m(W, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === dd;
		t && await m(W, this).renew().catch(() => void 0), await m(W, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new A("failed", "the viewer has changed");
		let e = new A("signed-out", "nobody is signed in");
		if (m(ep, this).token) return e;
		let t = m(W, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = m(sp, this) ? nc(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function dp() {
	let e = m(ap, this);
	h(ap, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, ia, "the function did not answer in time");
		(async () => m(ep, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || m(ep, this).name !== void 0 || !m(W, this).possible) return t;
	let { exists: n } = m(W, this);
	return h(sp, this, !1), await m(rp, this).guests(m(op, this) && !n).catch((e) => (h(sp, this, tc(e.status)), m(sp, this) && !m(ep, this).token && o("warn", nc(this.gateway)), n || e.status !== 404 && g(e))) ? dd : t;
}
function fp(e) {
	let t = () => {
		if (_?.hidden || !m(np, this).call(this)) return this.expire();
		let t = p(lp, this, dp).call(this);
		t.then(() => {
			e === m(G, this) && (h(G, this, p(lp, this, fp).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(_f));
	}, n = (n) => {
		_ && e === m(G, this) && h(ip, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = sd(e) ?? {};
		if (typeof n != "number") return ud;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(ud, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function pp(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(cp, this, (t = m(cp, this), ++t)), this.who = e, m(tp, this).call(this, n);
}
// client/src/video.ts
var mp = 36e5, hp = (e) => ({
	id: e,
	choice: new fl(Math.random),
	count: new su(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), gp = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, _p = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function em(e, t, n) {
	let { choice: r, count: i } = e;
	_p(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function tm(e, t, n) {
	e.count.release(), e.since = n, nm(e, t, void 0, n);
}
function nm(e, t, n, r) {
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
function rm({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function im(e, t, n, r, i) {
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
var am = 20, om = 200, sm = 5e3, cm = 6e5, K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), lm = /* @__PURE__ */ new WeakMap(), um = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), dm = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), fm = /* @__PURE__ */ new WeakMap(), pm = /* @__PURE__ */ new WeakMap(), mm = /* @__PURE__ */ new WeakMap(), hm = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), gm = class {
	constructor(e = {}) {
		v(this, X), O(this, "counter", void 0), f(this, K, void 0), f(this, q, void 0), f(this, lm, void 0), f(this, um, void 0), f(this, J, void 0), f(this, dm, void 0), f(this, Y, /* @__PURE__ */ new Map()), f(this, fm, !1), f(this, pm, void 0), f(this, mm, void 0), f(this, hm, 1e400), h(K, this, new up(e, (e) => p(X, this, sh).call(this, e), () => m(Y, this).size > 0)), h(q, this, new lf(m(K, this))), h(lm, this, !!e.token || e.name !== void 0), h(um, this, new td(m(K, this).gateway)), h(J, this, new hu(m(K, this).gateway, Date.now())), h(dm, this, new id(m(K, this).gateway)), this.counter = e.counter ?? ec(m(K, this).gateway), (m(um, this).all(Date.now()).length !== 0 || m(dm, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			m(lm, this) && p(X, this, ch).call(this, void 0), p(X, this, oh).call(this);
		});
	}
	like(e) {
		return p(X, this, eh).call(this, e, !0);
	}
	unlike(e) {
		return p(X, this, eh).call(this, e, !1);
	}
	toggle(e) {
		return p(X, this, eh).call(this, e, !m(Y, this).get(String(e))?.choice.liked, Date.now() + mp);
	}
	async check(e) {
		let t = [];
		for (let n of ut(st(e, g), om)) t.push(...(await m(q, this).check(n, _m.call(p(X, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(q, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, _m.call(p(X, this)));
	}
	async erase() {
		let { who: e } = m(K, this);
		for (let e of m(Y, this).values()) e.choice.letGo(), p(X, this, Z).call(this, e);
		if (await Promise.all([...m(Y, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(K, this).who) throw m(K, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(q, this).write("DELETE")
		};
		m(J, this).prune(Date.now());
		for (let e of m(J, this).ids()) p(X, this, th).call(this, e);
		p(X, this, lh).call(this), p(X, this, dh).call(this, void 0, t), p(X, this, fh).call(this, void 0, t);
	}
	reset() {
		m(K, this).reset(), p(X, this, oh).call(this);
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
		let [s, c] = [p(X, this, th).call(this, o), {
			changed: t,
			counts: n,
			live: r
		}], l = (e) => {
			Object.assign(s, e), p(X, this, Z).call(this, s);
		};
		s.followers.add(c), m(lm, this) && m(K, this).who === null || s.choice.assume(i.liked), i.total !== void 0 && (s.likes ??= {
			total: i.total,
			stale: !1
		});
		let ee = this.counter.followTotals(n ? o : [], (e) => l({
			likes: e,
			countError: void 0
		}), (e) => l({ countError: e }), { live: r }), u = this.counter.tickets.listen((e) => e === o && p(X, this, Z).call(this, s));
		return p(X, this, Z).call(this, s), () => {
			ee(), u(), s.followers.delete(c), p(X, this, ph).call(this, Date.now() + am);
		};
	}
};
function _m() {
	return m(q, this).receipt ?? m(J, this).receipt(Date.now());
}
async function eh(e, t, n) {
	let r = st([e], g)[0];
	m(K, this).who === null && await m(K, this).insist();
	let { choice: i, count: a, waiters: o } = p(X, this, th).call(this, r);
	i.unsent && !t && m(K, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(X, this, hh).call(this);
	let c = await s;
	return c instanceof A ? g(c) : c;
}
function th(e) {
	_ && !m(fm, this) && p(X, this, rh).call(this, _);
	let t = m(Y, this).get(e);
	return t || (t = hp(e), m(Y, this).set(e, t), p(X, this, nh).call(this, t)), t;
}
function nh(e) {
	let { who: t } = m(K, this), n = t === void 0 && !m(lm, this) && m(J, this).get(e.id)?.who === "\0guest";
	{
		let r = m(J, this), i = n ? dd : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && m(dm, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function rh(e) {
	h(fm, this, !0);
	let t = () => c(() => {
		h(pm, this, new BroadcastChannel(`like-button ${m(K, this).gateway}`)), m(pm, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(K, this).who) return n && p(X, this, fh).call(this, t, n);
			n || p(X, this, oh).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(Y, this).values()) t.mark(e.liked);
		if (e.hidden) return p(X, this, ih).call(this, !0);
		m(K, this).expire();
		for (let e of m(Y, this).values()) e.choice.hurry(), p(X, this, nh).call(this, e);
		p(X, this, fh).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		p(X, this, ih).call(this), m(pm, this)?.close(), h(pm, this, void 0), p(X, this, mh).call(this);
		for (let e of m(Y, this).values()) rm(e, m(J, this), Date.now());
		for (let { unsent: e } of m(Y, this).values()) e && !e.who && m(um, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(pm, this) || t(), n(), p(X, this, ah).call(this));
	});
}
function ih(e = !1) {
	let { who: t } = m(K, this);
	if (t) for (let [n, r] of m(Y, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(X, this, gh).call(this, n, i.liked).catch(() => void 0), im(r, m(dm, this), t, this.counter.tickets.of(n), Date.now());
		for (let e of r.choice.watch.lost) p(X, this, dh).call(this, n, { lost: e });
	}
}
function ah() {
	for (let e of m(Y, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(X, this, nh).call(this, e), p(X, this, Z).call(this, e);
	let { who: e } = m(K, this);
	e && p(X, this, ch).call(this, e), p(X, this, lh).call(this), m(K, this).identify().then(() => m(lm, this) && m(K, this).who && p(X, this, ch).call(this, void 0), () => void 0);
}
function oh() {
	m(K, this).expire(), m(K, this).identify().catch(() => void 0);
}
function sh(e) {
	let { who: t } = m(K, this);
	if (t !== void 0 && p(X, this, dh).call(this), e) {
		m(q, this).forget();
		for (let e of m(Y, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(K, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new fl(Math.random), !m(lm, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new su(), _p(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(Y, this).values()) p(X, this, nh).call(this, e), p(X, this, Z).call(this, e);
	t && (m(lm, this) && p(X, this, ch).call(this, void 0), p(X, this, ch).call(this, t), p(X, this, lh).call(this), t !== "\0guest" && m(dm, this).forget(dd), p(X, this, uh).call(this, t));
}
function ch(e) {
	let t = Date.now();
	for (let n of m(um, this).all(t).filter(({ who: t }) => t === e)) {
		this.counter.tickets.offer(n.id, n.ticket);
		let e = p(X, this, th).call(this, n.id);
		n.who !== m(K, this).who && m(um, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === m(K, this).who), p(X, this, Z).call(this, e);
	}
}
function lh() {
	for (let { who: e, id: t, ticket: n } of m(dm, this).contested(Date.now())) e === m(K, this).who && (this.counter.tickets.offer(t, n), p(X, this, Z).call(this, p(X, this, th).call(this, t)));
}
async function uh(e, t = sm) {
	let n = await m(K, this).adoptGuest(async (t, n) => {
		if (e !== m(K, this).who) throw m(K, this).gone();
		let r = await m(q, this).write("PUT", t, n ?? this.counter.tickets.of(t)).catch((e) => e.status === 404 || i(e) ? void 0 : g(e));
		if (!r) return !1;
		p(X, this, dh).call(this, t, { receipt: r }), p(X, this, fh).call(this, t, { receipt: r });
		let { liked: a } = await m(q, this).check([t], r);
		return a.includes(t) || g(new A("refused", "the viewer may be at a limit", cm));
	}).catch((e) => e);
	e === m(K, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(X, this, ch).call(this, dd) : setTimeout(() => void p(X, this, uh).call(this, e, Math.min(2 * t, cm)), Math.max(n.retryAfter, t)));
}
function dh(e, t) {
	m(pm, this)?.postMessage({
		who: m(K, this).who,
		id: e,
		news: t
	});
}
function fh(e, t) {
	t.receipt && m(q, this).keep(t.receipt);
	for (let [n, r] of m(Y, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? em(r, m(J, this), m(K, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(X, this, Z).call(this, r);
	}
}
function Z(e) {
	let [{ choice: t, count: n }, { who: r }, a] = [
		e,
		m(K, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, a), nm(e, m(J, this), r, a);
	let { tickets: o } = this.counter;
	r && im(e, m(dm, this), r, o.of(e.id), a), function(e, t, n, r) {
		let i = e.choice.unsent;
		(i !== e.unsent?.click || i && (n !== e.unsent?.who || r !== e.unsent?.ticket)) && (e.unsent && t.remove(e.unsent), e.unsent = i && {
			who: n,
			id: e.id,
			click: i,
			ticket: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(um, this), m(lm, this) ? r ?? void 0 : dd, o.of(e.id)), p(X, this, ph).call(this, Math.max(a + am, Math.min(t.due, gp(e)))), function(e, t, n) {
		let { choice: r, count: a, likes: o, countError: s, followers: c, presumed: l } = e, { liked: ee, pending: u, delayed: te, clickError: ne, readError: re } = r;
		if (!u) for (let t of e.waiters.splice(0)) t(ne ?? !!ee);
		let ie = a.shown(l && !u ? l.liked : ee), d = n ?? [
			ne,
			!t && re,
			s
		].find((e) => !!e && !i(e)), ae = {
			liked: ee,
			total: ie,
			stale: !!o && (o.stale || !!s),
			pending: u,
			delayed: te,
			signedOut: t,
			error: d
		};
		for (let e of [...c]) Object.entries(ae).every(([t, n]) => e.last?.[t] === n) || (e.last = ae, queueMicrotask(() => c.has(e) && e.changed(ae)));
	}(e, r === null, o.errorOf(e.id));
}
function ph(e) {
	e >= m(hm, this) || (p(X, this, mh).call(this), h(hm, this, e), h(mm, this, setTimeout(() => p(X, this, hh).call(this), e - Date.now())));
}
function mh() {
	clearTimeout(m(mm, this)), h(hm, this, 1e400);
}
function hh() {
	p(X, this, mh).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(Y, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			m(Y, this).delete(n);
			continue;
		}
		e >= gp(r) && p(X, this, _h).call(this, r);
		let s = i.next(e);
		s && "write" in s ? p(X, this, gh).call(this, n, s.write.liked).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(X, this, dh).call(this, n, t), _ && i.delayed && i.unsent && o("warn", e.message), p(X, this, Z).call(this, r);
		}) : s && t.set(s.after, (t.get(s.after) ?? /* @__PURE__ */ new Map()).set(n, s)), p(X, this, Z).call(this, r);
	}
	for (let [e, n] of t) for (let t of ut([...n.keys()], om)) p(X, this, eg).call(this, t, n, e);
}
async function gh(e, t) {
	let { tickets: n } = this.counter, r = n.of(e);
	return m(q, this).write(t ? "PUT" : "DELETE", e, r).catch((t) => {
		throw i(t) ? (n.refuse(e, r, t.message.replace("like counter: ", ""), !1), n.errorOf(e) ?? new A("failed", "the ticket has changed", 0, t.status)) : t;
	});
}
async function _h(e) {
	let { id: t, choice: n, count: r } = e;
	if (_p(e) && r.agrees(n.liked)) return tm(e, m(J, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(q, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(q, this).receipt;
	o && s && tm(e, m(J, this), Date.now()), p(X, this, Z).call(this, e);
}
async function eg(e, t, n) {
	let r = Date.now(), i = await m(q, this).check(e, n).catch((e) => e), a = !!n && m(q, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof A ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = m(Y, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(X, this, Z).call(this, o), c.held?.others === void 0 && gp(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var tg = globalThis, ng = tg[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function rg(e) {
	let t = sa(c(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = ng.get(t) ?? new gm({ gateway: t });
	return ng.set(t, n), n;
}
var ig = 1e4, ag = 4, og = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakSet(), dg = class {
	constructor(e) {
		v(this, ug), O(this, "region", te("div", "status")), f(this, og, te("span", "message")), f(this, sg, void 0), f(this, cg, void 0), f(this, lg, 0), h(sg, this, e), this.region.setAttribute("role", "status"), this.region.append(m(og, this));
	}
	say(e) {
		if (clearTimeout(m(cg, this)), m(lg, this) && cancelAnimationFrame(m(lg, this)), m(og, this).textContent = "", !e) return m(og, this).removeAttribute("popover");
		h(cg, this, setTimeout(() => this.say(""), ig)), "showPopover" in m(og, this) && getComputedStyle(m(og, this)).position === "fixed" && p(ug, this, fg).call(this), m(og, this).textContent = e;
	}
};
function fg() {
	let e = m(og, this);
	if (h(lg, this, requestAnimationFrame(() => p(ug, this, fg).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(sg, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - ag);
	e.style.setProperty("--x", `${Math.max(ag, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var pg = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", mg = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like.",
	ticket: "Reload the page to like."
}, hg = /* @__PURE__ */ new Set(), gg, _g = /* @__PURE__ */ new WeakMap(), e_ = /* @__PURE__ */ new WeakMap(), t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), o_ = /* @__PURE__ */ new WeakMap(), s_ = /* @__PURE__ */ new WeakMap(), c_ = /* @__PURE__ */ new WeakMap(), l_ = /* @__PURE__ */ new WeakMap(), u_ = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), d_ = class extends s {
	constructor(...e) {
		super(...e), v(this, $), f(this, _g, void 0), f(this, e_, void 0), f(this, t_, void 0), f(this, n_, {}), f(this, r_, {}), f(this, i_, !1), f(this, a_, {}), f(this, Q, {}), f(this, o_, !1), f(this, s_, !1), f(this, c_, void 0), f(this, l_, void 0), f(this, u_, void 0);
	}
	static get viewer() {
		return gg;
	}
	static set viewer(e) {
		gg = e;
		for (let e of hg) p($, e, h_).call(e);
	}
	get viewer() {
		return m(_g, this) ? m(_g, this) : gg && !((e) => [...ng.values()].includes(e))(gg) || this.gateway === null ? gg : rg(this.gateway);
	}
	set viewer(e) {
		e !== m(_g, this) && (h(_g, this, e), p($, this, h_).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(e_, this, e), d(this, "video", e);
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
		re(this, [
			"video",
			"ticket",
			"gateway",
			"viewer",
			"disabled"
		]), m(t_, this) ?? h(t_, this, p($, this, p_).call(this)), hg.add(this), p($, this, g_).call(this);
	}
	disconnectedCallback() {
		hg.delete(this), p($, this, h_).call(this);
	}
	formDisabledCallback() {
		m(t_, this) && (m(t_, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(o_, this) || (e === "disabled" && !ae(n) && (this.disabled = !1), e === "pressed" && (m(r_, this).liked = h(i_, this, ae(n))), e === "total" && (m(r_, this).total = se(n)), p($, this, h_).call(this));
	}
	focus(e) {
		m(t_, this)?.button.focus(e);
	}
};
function f_() {
	return ie(this, m(e_, this));
}
function p_() {
	let e = te("button", "button"), t = {
		button: e,
		heart: ne(),
		label: te("span", "label"),
		count: te("span", "count"),
		message: new dg(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p($, this, t1).call(this, e), l(this, pg, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p($, this, t1).call(this, t);
	}), t;
}
function m_() {
	let { button: e, label: t } = m(t_, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function h_() {
	m(s_, this) || (h(s_, this, !0), queueMicrotask(() => {
		h(s_, this, !1), p($, this, g_).call(this);
	}));
}
function g_() {
	let e = m(l_, this);
	if (m(u_, this)?.call(this), h(l_, this, h(u_, this, void 0)), !hg.has(this)) return e && h(a_, this, {
		liked: m(Q, this).liked,
		total: m(Q, this).total
	}), e?.();
	let [t, n, r, i] = [
		f_.call(p($, this)),
		this.viewer,
		m(n_, this),
		__.call(p($, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(r_, this) : {
		...m(a_, this),
		...m(r_, this)
	};
	m(r_, this).total !== void 0 && (o.liked ??= m(i_, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(Q, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p($, this, r1).call(this, ""), h(n_, this, {
		id: t,
		viewer: n
	}), h(a_, this, o), h(r_, this, {}), p($, this, m_).call(this), this.formDisabledCallback(), p($, this, e1).call(this, s ? m(Q, this) : o), t !== void 0 && n && (h(l_, this, n.follow(t, (e) => p($, this, e1).call(this, e), {
		count: i,
		live: !oe(this, "live"),
		initial: o,
		ticket: this.ticket
	})), i && h(u_, this, fe(this, () => n.counter.prefer(t)))), e?.();
}
function __() {
	return !oe(this, "count");
}
function e1(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = m(t_, this), u = m(Q, this);
	h(Q, this, e), d(c, "aria-pressed", !!t), d(l, "fill", t ? "currentColor" : "none"), ee.textContent = __.call(p($, this)) ? le(this, n) : "", h(o_, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) d(this, e, n ? "" : null);
	d(this, "error", s?.message), pe(this, s, u.error), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(o_, this, !1);
	let te = !t != !u.liked;
	(te || !a != !u.delayed) && p($, this, r1).call(this, a ? p($, this, n1).call(this, "delayed") : ""), te && u.pending && !i && s && "kind" in s && p($, this, r1).call(this, p($, this, n1).call(this, s.kind)), s && s.message !== u.error?.message && me(this, s);
}
function t1(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(s_, this) && p($, this, g_).call(this);
	let { id: t, viewer: n } = m(n_, this);
	if (p($, this, r1).call(this, m(Q, this).delayed ? p($, this, n1).call(this, "delayed") : ""), t === void 0 || !n) return p($, this, e1).call(this, {
		...m(Q, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(c_, this)?.id !== t || m(c_, this).ended) && h(c_, this, {
		id: t,
		before: m(Q, this).liked
	});
	let r = m(c_, this);
	h(a_, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === f_.call(p($, this)) && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && o("warn", i), n === "failed" && m(Q, this).signedOut && me(this, e), p($, this, r1).call(this, p($, this, n1).call(this, n)));
	});
}
function n1(e) {
	return this.getAttribute(`${e}-text`) ?? mg[e];
}
function r1(e) {
	m(t_, this).message.say(e);
}
O(d_, "observedAttributes", [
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
]), O(d_, "formAssociated", !0);
// client/src/button.ts
var i1 = e("like-button", d_), 
// client/src/embed-button.ts
a1 = import.meta.url;
i1.viewer ??= rg(new URL(".", a1).href);
export { i1 as LikeButtonElement, A as LikeError, gm as Viewer };
