// client/src/attempt.ts
function eu(e) {
	try {
		return e();
	} catch {}
}
// client/src/dom.ts
var nl = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function of(e, t, ...n) {
	let r = eu(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({ mode: "open" });
	i.append(...n), r && (i.adoptedStyleSheets = [r]);
}
function i(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function a() {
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
function o(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function s(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function c(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var l = (e) => e !== null && e !== "false", ee = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), te = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ne(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ne(e.getRootNode().host));
	return eu(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function re(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ne(e), l(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var ie = /* @__PURE__ */ new WeakMap(), ae;
function oe(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return ae ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) ie.get(t)?.(n);
	}, { rootMargin: "25%" }), ie.set(e, r), ae.observe(e), () => {
		ae.unobserve(e), ie.delete(e), r(!1);
	};
}
var se = /* @__PURE__ */ new Set(), ce = 1e4;
function le(e, t) {
	let { message: n } = t;
	c(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && !se.has(n) && (se.add(n), setTimeout(() => se.delete(n), ce), console.error(t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function ue(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function u(e, t, n) {
	ue(e, t), t.set(e, n);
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
var de = 5e3, et = 6e4;
function tt({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var nt = /* @__PURE__ */ new WeakMap(), rt = /* @__PURE__ */ new WeakMap(), it = class {
	constructor() {
		u(this, nt, 0), u(this, rt, 0);
	}
	get waits() {
		return Date.now() < f(rt, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? tt(e.cause) : 0;
		p(rt, this, Date.now() + Math.max(r, Math.min(de * (2 ** (p(nt, this, (t = f(nt, this), n = t++, t)), n) - 1), et)));
	}
	worked() {
		p(nt, this, p(rt, this, 0));
	}
}, 
// client/src/ids.ts
at = 128, ot = (e) => typeof e == "object" && e ? [...e] : [e], st = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function ct(e, t) {
	return ot(e).flatMap((e) => {
		let n = lt(e);
		return n === void 0 ? [String(e)] : (t(st(e, n), String(e)), []);
	});
}
function lt(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return lt(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > at ? `the id has ${t} bytes of UTF-8; the limit is ${at}` : void 0;
}
function m(e) {
	throw e;
}
var ut = 7e3;
function dt(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = en(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > ut || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var en = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function tn(e) {
	let t = e.filter((e) => !e.includes(",")).map(en), n = e.filter((e) => e.includes(",")).map((e) => `id=${en(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var h = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function g(e, t) {
	ue(e, t), t.add(e);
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
function _(e, t, n) {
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
		super(), g(this, an), _(this, "readyState", 0), _(this, "onerror", void 0), u(this, rn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		d(an, this, sn).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, f(rn, this).abort();
	}
};
async function sn(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: f(rn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) d(an, this, cn).call(this, e);
	}
}
function cn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var ln = 20, un = 5e3, dn = 3e4, er = 2, tr = () => !!eu(() => navigator.serviceWorker.controller), nr = (e) => JSON.parse(e.data), v = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakSet(), dr = /* @__PURE__ */ new WeakMap(), ei = class {
	constructor(e, t = 5e3) {
		g(this, ur), _(this, "works", !1), u(this, v, void 0), u(this, rr, void 0), u(this, ir, new it()), u(this, ar, !1), u(this, or, void 0), u(this, sr, 1e400), u(this, cr, void 0), u(this, lr, void 0), u(this, dr, () => {
			p(cr, this, void 0);
			let e = f(v, this).wanted();
			if (h?.removeEventListener("visibilitychange", f(dr, this)), e && h?.addEventListener("visibilitychange", f(dr, this)), e && !h?.hidden) return f(v, this).begin();
			d(ur, this, ti).call(this), clearTimeout(f(lr, this)), p(lr, this, void 0), f(v, this).end?.();
		}), p(v, this, e), p(rr, this, t);
	}
	get opened() {
		return f(lr, this) !== void 0;
	}
	update() {
		f(cr, this) ?? p(cr, this, setTimeout(f(dr, this), ln));
	}
	open() {
		d(ur, this, ti).call(this), this.opened || this.pollLater(), p(ar, this, f(ir, this).waits);
		let e = f(v, this).url(), t = e && !f(ar, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && eu(() => ((e) => tr() ? new on(e) : new EventSource(e))(e));
		if (!t) return !1;
		p(or, this, t), p(sr, this, Date.now() + dn);
		let n = 1e400, r = () => p(sr, this, Date.now() + er * n);
		t.addEventListener("heartbeat", (e) => {
			n = nr(e).every, r();
		});
		for (let [e, n] of Object.entries(f(v, this).events)) t.addEventListener(e, (e) => {
			this.works = !0, f(ir, this).worked(), r(), n(nr(e));
		});
		return t.onerror = () => {
			tr() && t.close(), t.readyState === 2 && f(ir, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, p(sr, this, Date.now() + dn);
		}, !0;
	}
	pollLater(e = f(rr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(f(lr, this)), p(lr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > f(sr, this);
			e && this.works && f(v, this).silent?.(), (e || f(ar, this) || f(or, this)?.readyState === 2 || Date.now() > t + un) && this.open(), f(v, this).poll();
		}, e));
	}
};
function ti() {
	f(or, this)?.close(), p(or, this, void 0), p(sr, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ni = 100, ri = 5e3, ii = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), ai = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), ci = /* @__PURE__ */ new WeakMap(), li = /* @__PURE__ */ new WeakMap(), ui = /* @__PURE__ */ new WeakMap(), di = /* @__PURE__ */ new WeakMap(), ea = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakSet(), ta = class {
	constructor(e) {
		g(this, x), u(this, ii, void 0), u(this, y, /* @__PURE__ */ new Map()), u(this, b, void 0), u(this, ai, new it()), u(this, oi, /* @__PURE__ */ new Set()), u(this, si, /* @__PURE__ */ new Set()), u(this, ci, /* @__PURE__ */ new Set()), u(this, li, 0), u(this, ui, void 0), u(this, di, !1), u(this, ea, 0), p(ii, this, e), p(b, this, new ei({
			wanted: () => aa.call(d(x, this)),
			begin: () => d(x, this, na).call(this),
			end: () => this.end(),
			url: () => f(ci, this).size > 0 ? e.url([...f(ci, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => d(x, this, ca).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => d(x, this, sa).call(this, (e) => !f(b, this).works || !f(ci, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(ct(e, (e, t) => a.push(setTimeout(() => eo(i, e, t)))));
		for (let e of o) {
			let n = f(y, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			f(y, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return f(b, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = f(y, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && f(y, this).delete(e);
			}
			f(b, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return f(si, this).add(t), d(x, this, ia).call(this, ni), () => void f(si, this).delete(t);
	}
	end() {
		clearTimeout(f(ui, this)), p(ui, this, void 0), p(li, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || f(ai, this).waits) return !1;
		let n = Date.now() - (t ? 0 : f(ii, this).cachedFor), r = f(ea, this);
		for (let t of e) f(oi, this).add(t);
		try {
			var i;
			let r = await f(ii, this).counts(e, (e, t) => d(x, this, la).call(this, e, t), t);
			return f(ai, this).worked(), p(ea, this, (i = f(ea, this), ++i)), d(x, this, ca).call(this, r, n), aa.call(d(x, this)) || f(b, this).update(), !r.stale;
		} catch (t) {
			f(ai, this).failed(t), !f(b, this).works && r === f(ea, this) && this.fresh(!0);
			for (let n of e) d(x, this, la).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) f(oi, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== f(di, this) && (p(di, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of f(y, this).values()) e.likes && d(x, this, ua).call(this, e, e.likes);
	}
};
function na() {
	let e = !f(b, this).opened;
	d(x, this, ra).call(this), d(x, this, sa).call(this, () => e);
}
function ra() {
	let { opened: e } = f(b, this), t = new Set([...f(si, this)].map(({ id: e }) => e)), n = d(x, this, oa).call(this, da), r = f(ii, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => f(ci, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !f(ci, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < f(li, this)) return d(x, this, ia).call(this, Math.min(f(li, this) - Date.now(), ri));
		p(li, this, Date.now() + ri);
	}
	p(ci, this, new Set(r)), f(b, this).open();
}
function ia(e) {
	f(b, this).opened && (f(ui, this) ?? p(ui, this, setTimeout(() => {
		p(ui, this, void 0), d(x, this, ra).call(this);
	}, e)));
}
function aa() {
	return [...f(y, this).values()].some((e) => da(e) || !e.likes);
}
function oa(e) {
	return [...f(y, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function sa(e) {
	let t = d(x, this, oa).call(this, (t, n) => !f(oi, this).has(n) && (!t.likes || da(t) && e(n)));
	this.read(t, f(b, this).works && t.some((e) => f(ci, this).has(e)));
}
function ca({ videos: e, stale: t = f(di, this), as_of: n }, r) {
	this.fresh(r !== void 0 && f(b, this).works ? f(di, this) : t, n);
	for (let t of e) {
		let e = f(y, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), d(x, this, ua).call(this, e, t));
	}
}
function la(e, t) {
	let n = f(y, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) eo(r, e, t);
}
function ua(e, t) {
	let n = this.shown({
		...t,
		stale: f(di, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var da = ({ followers: e }) => [...e].some(({ live: e }) => e);
function eo({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/like-error.ts
var S = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), _(this, "kind", void 0), _(this, "retryAfter", void 0), _(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, 
// client/src/requests.ts
to = 1e4;
async function no(e, t, n) {
	let r;
	try {
		let i = n ? { authorization: `Bearer ${n}` } : {};
		r = await fetch(e, {
			...t,
			headers: i,
			signal: AbortSignal.timeout?.(to)
		});
	} catch {
		throw new S("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow this page's origin`, 0);
	}
	let { ok: i, status: a } = r, o = await r.json().catch(() => void 0);
	if (i && o) return o;
	let s = a >= 400 && a < 500 && a !== 408 && a !== 429;
	throw new S("failed", o?.detail ?? `unexpected answer with status ${a}`, s ? void 0 : tt(r), a);
}
var ro = (e) => String(e).replace(/\/+$/, ""), io = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
ao = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), oo = /* @__PURE__ */ new WeakMap(), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakSet(), lo = class {
	constructor(e = "", t = 200, n) {
		g(this, C), u(this, oo, void 0), u(this, so, void 0), u(this, co, void 0), p(oo, this, ro(e)), p(so, this, t), p(co, this, n);
	}
	async counts(e, t = m) {
		let n = ct(e, t), r = [];
		for (let e of this.groups(n)) r.push(await d(C, this, uo).call(this, `videos/likes?${tn(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(st(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ao(r)
		};
	}
	async history(e, t = {}) {
		ct([e], m);
		let { window: n, from: r, to: i, tz: a } = t;
		return d(C, this, uo).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return ct([e], m), d(C, this, uo).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return d(C, this, uo).call(this, "videos/trending", {
			...e,
			of: "both"
		}, f(co, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await d(C, this, uo).call(this, `totals?${tn(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ao(n)
		};
	}
	stream(e, t = "videos/likes") {
		return d(C, this, es).call(this, `${t}/stream?${tn(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return d(C, this, es).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return dt(e, f(so, this));
	}
};
async function uo(e, t, n) {
	let r = {
		...eu(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(to)
	}, i = await fetch(d(C, this, es).call(this, e, t), r);
	if (i.ok) return i.json();
	let a = await i.json().catch(() => ({}));
	throw Error(`like counter: ${a.detail ?? `the gateway answered ${i.status}`}`, { cause: i });
}
function es(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${f(oo, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ts = 1e3, ns = /* @__PURE__ */ new WeakMap(), rs = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakSet(), as = class {
	constructor(e) {
		g(this, E), u(this, ns, void 0), u(this, rs, /* @__PURE__ */ new Set()), u(this, w, new ei({
			wanted: () => f(rs, this).size > 0,
			begin: () => d(E, this, os).call(this),
			end: () => d(E, this, ss).call(this),
			url: () => f(ns, this).url,
			events: {
				feed_state: ({ stale: e }) => d(E, this, ls).call(this, e),
				trending: (e) => d(E, this, us).call(this, e)
			},
			silent: () => d(E, this, ls).call(this, !0),
			poll: () => void d(E, this, cs).call(this)
		})), u(this, is, new it()), u(this, T, void 0), p(ns, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return f(T, this) && t(f(T, this)), f(rs, this).add(t), f(w, this).update(), () => {
			f(rs, this).delete(t), f(w, this).update();
		};
	}
};
function os() {
	f(w, this).opened || f(w, this).pollLater(f(w, this).open() ? ts : 0);
}
function ss() {
	f(rs, this).size === 0 && p(T, this, void 0);
}
async function cs() {
	if (f(w, this).works && f(T, this) || f(is, this).waits) return;
	let e = f(T, this);
	try {
		let t = await f(ns, this).request();
		f(is, this).worked(), f(w, this).opened && (!f(w, this).works || f(T, this) === e) && d(E, this, us).call(this, t);
	} catch (e) {
		f(is, this).failed(e), f(w, this).works || d(E, this, ls).call(this, !0);
	}
}
function ls(e) {
	f(T, this) && d(E, this, us).call(this, {
		...f(T, this),
		stale: e
	});
}
function us({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(f(T, this))) {
		p(T, this, r);
		for (let e of [...f(rs, this)]) e(r);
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
}, ec = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), tc = /* @__PURE__ */ new WeakMap(), nc = /* @__PURE__ */ new WeakMap(), rc = class extends ta {
	constructor(...e) {
		super(...e), u(this, tc, -1e400), u(this, nc, void 0);
	}
	fresh(e, t) {
		!e && t && p(tc, this, Math.max(f(tc, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + f(tc, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (f(nc, this) ?? p(nc, this, setTimeout(() => {
			p(nc, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(f(nc, this)), p(nc, this, void 0);
	}
}, 
// client/src/index.ts
ic = (e) => console.error(e), ac = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), oc = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakSet(), dc = class extends lo {
	constructor(...e) {
		super(...e), g(this, uc), u(this, oc, new rc({
			counts: (e, t) => d(uc, this, el).call(this, e, t),
			cachedFor: 0,
			events: ds,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), u(this, sc, new ta({
			counts: (e, t, n) => d(uc, this, tl).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...ds,
				totals: ac
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => f(cc, this) ? this.stream(e, "totals") : this.stream(e)
		})), u(this, cc, !0), u(this, lc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ic) {
		return f(oc, this).follow(e, t, n);
	}
	followTotals(e, t, n = ic, { live: r = !0 } = {}) {
		return f(sc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return f(sc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [f(oc, this), f(sc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = f(lc, this).get(n) ?? new as({
			request: () => this.trending(e),
			url: n
		});
		return f(lc, this).set(n, r), r.follow(t);
	}
};
async function el(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ec)
	};
}
async function tl(e, t, n) {
	try {
		if (f(cc, this)) return ac(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await d(uc, this, el).call(this, e, t);
	return p(cc, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, rl = t[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function il(e) {
	let t = ro(e), n = rl.get(t) ?? new dc(t);
	return rl.set(t, n), n;
}
// client/src/like-counter-element.ts
var al, ol = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", sl = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), n = class extends nl {
	constructor(...e) {
		super(...e), g(this, D), u(this, sl, void 0), u(this, cl, {}), u(this, ll, {}), u(this, ul, void 0), u(this, dl, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		p(dl, this, e), c(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		c(this, "gateway", e);
	}
	connectedCallback() {
		o(this, ["video", "gateway"]), this.shadowRoot || of(this, ol, a(), i("span", "count"), document.createElement("i")), d(D, this, tu).call(this);
	}
	disconnectedCallback() {
		f(sl, this)?.call(this), p(sl, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && p(ul, this, te(n)), f(sl, this) && (e === "video" || e === "gateway" || e === "live" ? d(D, this, tu).call(this) : n !== t && d(D, this, nu).call(this, f(ll, this)));
	}
};
function tu() {
	f(sl, this)?.call(this);
	let e = s(this, f(dl, this)), t = il(this.gateway ?? al.gatewayOf(this)), n = f(cl, this);
	p(cl, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && p(ul, this, void 0), d(D, this, nu).call(this, e === n.id && t === n.counter ? f(ll, this) : {});
	let r = t.followTotals(e === void 0 ? [] : [e], (e) => d(D, this, nu).call(this, e), (e) => {
		d(D, this, nu).call(this, {
			...f(ll, this),
			stale: (f(ll, this).total ?? f(ul, this)) !== void 0,
			error: e
		}), le(this, e);
	}, { live: !ee(this, "live") }), i = e === void 0 ? void 0 : oe(this, () => t.prefer(e));
	p(sl, this, () => {
		r(), i?.();
	});
}
function nu(e) {
	let { total: t = f(ul, this), stale: n, error: r } = p(ll, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = re(this, t), a.textContent = t === void 0 ? "" : ` ${d(D, this, ru).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), c(this, "error", r?.message);
}
function ru(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ne(this)).select(e)}`) ?? t;
}
al = n, _(n, "observedAttributes", [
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
]), _(n, "gatewayOf", () => ""), n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", n);
var iu = 1e4, au = 4, ou = /* @__PURE__ */ new WeakMap(), su = /* @__PURE__ */ new WeakMap(), cu = /* @__PURE__ */ new WeakMap(), lu = /* @__PURE__ */ new WeakMap(), uu = /* @__PURE__ */ new WeakSet(), du = class {
	constructor(e) {
		g(this, uu), _(this, "region", i("div", "status")), u(this, ou, i("span", "message")), u(this, su, void 0), u(this, cu, void 0), u(this, lu, 0), p(su, this, e), this.region.setAttribute("role", "status"), this.region.append(f(ou, this));
	}
	say(e) {
		if (clearTimeout(f(cu, this)), f(lu, this) && cancelAnimationFrame(f(lu, this)), f(ou, this).textContent = "", !e) return f(ou, this).removeAttribute("popover");
		p(cu, this, setTimeout(() => this.say(""), iu)), "showPopover" in f(ou, this) && getComputedStyle(f(ou, this)).position === "fixed" && d(uu, this, ed).call(this), f(ou, this).textContent = e;
	}
};
function ed() {
	let e = f(ou, this);
	if (p(lu, this, requestAnimationFrame(() => d(uu, this, ed).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = f(su, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - au);
	e.style.setProperty("--x", `${Math.max(au, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var td = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:hover{border-color:currentColor}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", nd = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, rd = /* @__PURE__ */ new Set(), id, ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), ef = /* @__PURE__ */ new WeakMap(), tf = /* @__PURE__ */ new WeakMap(), nf = /* @__PURE__ */ new WeakMap(), rf = /* @__PURE__ */ new WeakMap(), af = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), r = class extends nl {
	constructor(...e) {
		super(...e), g(this, k), u(this, ad, void 0), u(this, od, void 0), u(this, sd, void 0), u(this, cd, {}), u(this, ld, {}), u(this, ud, !1), u(this, dd, {}), u(this, O, {}), u(this, ef, !1), u(this, tf, !1), u(this, nf, void 0), u(this, rf, void 0), u(this, af, void 0);
	}
	static get viewer() {
		return id;
	}
	static set viewer(e) {
		id = e;
		for (let e of rd) d(k, e, uf).call(e);
	}
	get viewer() {
		return f(ad, this) ?? id;
	}
	set viewer(e) {
		e !== f(ad, this) && (p(ad, this, e), d(k, this, uf).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		p(od, this, e), c(this, "video", e);
	}
	connectedCallback() {
		o(this, ["video", "viewer"]), f(sd, this) ?? p(sd, this, d(k, this, cf).call(this)), rd.add(this), d(k, this, df).call(this);
	}
	disconnectedCallback() {
		rd.delete(this), d(k, this, uf).call(this);
	}
	attributeChangedCallback(e, t, n) {
		f(ef, this) || (e === "pressed" && (f(ld, this).liked = p(ud, this, l(n))), e === "total" && (f(ld, this).total = te(n)), d(k, this, uf).call(this));
	}
	focus(e) {
		f(sd, this)?.button.focus(e);
	}
};
function sf() {
	return s(this, f(od, this));
}
function cf() {
	let e = i("button", "button"), t = {
		button: e,
		heart: a(),
		label: i("span", "label"),
		count: i("span", "count"),
		message: new du(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => {
		e.preventDefault(), d(k, this, np).call(this);
	}, of(this, td, e, t.count, t.message.region), t;
}
function lf() {
	let { button: e, label: t } = f(sd, this);
	t.textContent = this.getAttribute("label") || "Like", c(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function uf() {
	f(tf, this) || (p(tf, this, !0), queueMicrotask(() => {
		p(tf, this, !1), d(k, this, df).call(this);
	}));
}
function df() {
	let e = f(rf, this);
	if (f(af, this)?.call(this), p(rf, this, p(af, this, void 0)), !rd.has(this)) return e && p(dd, this, {
		liked: f(O, this).liked,
		total: f(O, this).total
	}), e?.();
	let [t, n, r, i] = [
		sf.call(d(k, this)),
		this.viewer,
		f(cd, this),
		ep.call(d(k, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? f(ld, this) : {
		...f(dd, this),
		...f(ld, this)
	};
	f(ld, this).total !== void 0 && (o.liked ??= f(ud, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && f(O, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || d(k, this, ip).call(this, ""), p(cd, this, {
		id: t,
		viewer: n
	}), p(dd, this, o), p(ld, this, {}), d(k, this, lf).call(this), d(k, this, tp).call(this, s ? f(O, this) : o), t !== void 0 && n && (p(rf, this, n.follow(t, (e) => d(k, this, tp).call(this, e), {
		count: i,
		live: !ee(this, "live"),
		initial: o
	})), i && p(af, this, oe(this, () => n.counter.prefer(t)))), e?.();
}
function ep() {
	return !ee(this, "count");
}
function tp(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: l, heart: ee, count: te } = f(sd, this), ne = f(O, this);
	p(O, this, e), c(l, "aria-pressed", !!t), c(ee, "fill", t ? "currentColor" : "none"), te.textContent = ep.call(d(k, this)) ? re(this, n) : "", p(ef, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) c(this, e, n ? "" : null);
	c(this, "error", s?.message), p(ef, this, !1);
	let ie = !t != !ne.liked;
	(ie || !a != !ne.delayed) && d(k, this, ip).call(this, a ? d(k, this, rp).call(this, "delayed") : ""), ie && ne.pending && !i && s && "kind" in s && d(k, this, ip).call(this, d(k, this, rp).call(this, s.kind)), s && s.message !== ne.error?.message && le(this, s);
}
function np() {
	f(tf, this) && d(k, this, df).call(this);
	let { id: e, viewer: t } = f(cd, this);
	if (d(k, this, ip).call(this, f(O, this).delayed ? d(k, this, rp).call(this, "delayed") : ""), e === void 0 || !t) return d(k, this, tp).call(this, {
		...f(O, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(f(nf, this)?.id !== e || f(nf, this).ended) && p(nf, this, {
		id: e,
		before: f(O, this).liked
	});
	let n = f(nf, this);
	p(dd, this, {}), t.toggle(e).then((t) => {
		let r = !n.ended && t !== n.before;
		n.ended = !0, r && this.dispatchEvent(new CustomEvent("likechange", {
			bubbles: !0,
			composed: !0,
			detail: {
				video: String(e),
				liked: t
			}
		}));
	}, ({ kind: t = "failed" }) => {
		n.ended = !0, e === sf.call(d(k, this)) && (t !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && d(k, this, ip).call(this, d(k, this, rp).call(this, t));
	});
}
function rp(e) {
	return this.getAttribute(`${e}-text`) ?? nd[e];
}
function ip(e) {
	f(sd, this).message.say(e);
}
_(r, "observedAttributes", [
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
	"error"
]);
var ap = 6e4, op = 5e3, sp = {
	first: 500,
	last: 3e4
}, cp = 6e4, lp = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), up = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), dp = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), em = /* @__PURE__ */ new WeakMap(), tm = /* @__PURE__ */ new WeakMap(), nm = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), rm = /* @__PURE__ */ new WeakMap(), im = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), am = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), om = class e {
	constructor(e) {
		g(this, z), u(this, lp, void 0), u(this, A, void 0), u(this, j, void 0), u(this, M, 0), u(this, N, "idle"), u(this, up, void 0), u(this, P, void 0), u(this, dp, void 0), u(this, F, []), u(this, em, 0), u(this, tm, 0), u(this, nm, !1), u(this, I, 0), u(this, L, 0), u(this, rm, 0), u(this, im, []), u(this, R, void 0), u(this, am, void 0), p(lp, this, e);
	}
	get liked() {
		return f(N, this) === "await" ? f(up, this).liked : f(N, this) === "write" ? f(j, this).liked : f(A, this);
	}
	get pending() {
		return f(N, this) !== "idle";
	}
	get unsent() {
		return f(N, this) === "write" && f(j, this).until ? f(j, this) : void 0;
	}
	get trace() {
		return {
			at: f(M, this),
			liked: this.liked,
			receipts: f(F, this),
			unanswered: f(N, this) === "write" || f(N, this) === "await"
		};
	}
	get delayed() {
		return f(N, this) === "write" && f(nm, this);
	}
	get clickError() {
		return f(R, this);
	}
	get readError() {
		return f(am, this);
	}
	get due() {
		return f(P, this) ? 1e400 : f(N, this) === "await" ? Math.max(f(I, this), f(up, this).until) : f(N, this) === "write" ? f(em, this) : f(I, this);
	}
	busy(e) {
		return this.pending || f(im, this).some(({ until: t }) => e < t + op);
	}
	assume(e) {
		f(A, this) ?? p(A, this, e);
	}
	press(e, t, n) {
		d(z, this, cm).call(this, {
			liked: e,
			at: Math.max(t, f(M, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t) {
		d(z, this, sm).call(this, e.at) && (d(z, this, um).call(this, {
			...e,
			until: t + ap
		}), d(z, this, cm).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && f(N, this) !== "write" && d(z, this, sm).call(this, e)) {
			if (p(M, this, e), p(j, this, void 0), p(R, this, void 0), p(F, this, [.../* @__PURE__ */ new Set([...f(F, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				p(N, this, "await"), p(up, this, {
					liked: t,
					at: e,
					until: n + op
				}), d(z, this, um).call(this, {
					liked: t,
					at: e,
					until: n + ap
				});
			} else p(A, this, t), p(N, this, f(F, this).length > 0 ? "verify" : "idle");
		}
	}
	restored(t) {
		if (f(N, this) === "write" && !t) return this;
		let n = new e(f(lp, this));
		return p(A, n, this.liked), p(F, n, f(F, this)), this.pending && p(N, n, "verify"), n;
	}
	hurry() {
		p(em, this, f(tm, this));
	}
	letGo() {
		f(j, this) && p(j, this, {
			liked: f(j, this).liked,
			at: f(j, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		p(dp, this, void 0), p(I, this, 0), t && f(F, this).push(t), n && d(z, this, um).call(this, n), e && (f(P, this) && f(P, this).click.liked !== e.liked && (f(P, this).crossed = !0), e.at > f(M, this) || e.at === f(M, this) && (e.liked || !f(j, this)?.liked) ? (p(M, this, e.at), p(j, this, e), p(A, this, e.liked), p(R, this, void 0), p(L, this, 0), f(P, this) || p(N, this, "idle")) : f(j, this) && f(j, this).liked !== e.liked && d(z, this, eh).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return f(N, this) === "write" ? (p(L, this, (t = f(L, this), ++t)), p(P, this, {
			click: f(j, this),
			covers: f(F, this).length,
			crossed: !1
		}), { write: f(j, this) }) : (p(I, this, 1e400), p(dp, this, { after: f(F, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = f(P, this), a = n.liked === f(j, this).liked;
		if (p(P, this, void 0), p(I, this, p(rm, this, 0)), p(nm, this, typeof e != "string"), typeof e == "string") return f(F, this).splice(0, r, e), p(A, this, n.liked), a && !i && p(N, this, "verify"), {
			click: a ? f(j, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (f(j, this).until ?? 0), c = a && !s && (o > cp || f(L, this) >= 5);
		return (s || o <= cp) && (p(tm, this, t + o), p(em, this, t + (c ? o : d(z, this, th).call(this, f(L, this), o)))), c && (p(nm, this, !1), p(N, this, "idle"), p(j, this, void 0), p(R, this, e)), o < 1e400 ? { lost: d(z, this, um).call(this, {
			...n,
			until: t + ap
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === f(dp, this) && (p(dp, this, void 0), p(am, this, t instanceof S ? t : void 0), t instanceof S ? d(z, this, dm).call(this, t.retryAfter, r) : t.stale && !e.after ? (f(A, this) ?? p(A, this, t.liked), d(z, this, dm).call(this, 0, r)) : (p(rm, this, 0), f(F, this).shift(), t.abandoned && f(F, this).length === 0 && t.liked !== f(A, this) && p(R, this, new S("failed", "the click could not be confirmed")), f(F, this).length === 0 ? d(z, this, lm).call(this, t.liked, n, r) : p(I, this, 0)), !0);
	}
};
function sm(e) {
	return e > f(M, this) || e === f(M, this) && f(N, this) === "await";
}
function cm(e) {
	p(M, this, e.at), p(j, this, e), p(L, this, 0), this.hurry(), d(z, this, eh).call(this);
}
function lm(e, t, n) {
	let r = f(j, this)?.liked === !e;
	p(A, this, e);
	let i = f(im, this).some((n) => n.liked === e && n.at <= f(M, this) && t < n.until + 6e4);
	if (r && i && (f(L, this) < 5 || n < (f(j, this).until ?? 0))) return p(em, this, Math.max(f(em, this), n + d(z, this, th).call(this, f(L, this), 0))), d(z, this, eh).call(this);
	r && !e && this.pending && p(R, this, new S("refused", "the like was not counted; the viewer may be at a limit")), r || p(L, this, 0), f(im, this).some((n) => n.liked !== e && t < n.until) && p(I, this, n + op), p(N, this, "idle");
}
function um(e) {
	return p(im, this, [...f(im, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function dm(e, t) {
	var n;
	(p(rm, this, (n = f(rm, this), ++n)) >= 5 || e === void 0) && p(N, this, "idle"), e !== void 0 && p(I, this, t + d(z, this, th).call(this, f(rm, this), Math.min(e, cp)));
}
function eh() {
	p(N, this, "write"), p(dp, this, p(R, this, void 0));
}
function th(e, t) {
	return Math.max(t, Math.min(sp.first * 2 ** (e - 1), sp.last)) * (1 + f(lp, this).call(this) / 2);
}
// client/src/count.ts
var nh = 1e4, rh = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), ih = /* @__PURE__ */ new WeakMap(), ah = /* @__PURE__ */ new WeakMap(), oh = /* @__PURE__ */ new WeakSet(), sh = class {
	constructor() {
		g(this, oh), u(this, rh, void 0), u(this, B, void 0), u(this, V, void 0), u(this, ih, !1), u(this, ah, void 0);
	}
	get held() {
		return f(V, this) === void 0 ? void 0 : {
			others: f(B, this),
			until: f(V, this)
		};
	}
	get due() {
		return f(V, this) ?? 1e400;
	}
	hold(e) {
		f(B, this) ?? p(B, this, d(oh, this, ch).call(this, e) ?? f(ah, this)?.others), p(V, this, 1e400);
	}
	mark(e) {
		f(ah, this) ?? p(ah, this, { others: f(B, this) ?? d(oh, this, ch).call(this, e) });
	}
	checked(e) {
		e && f(ah, this) && this.hold(void 0), p(ah, this, void 0);
	}
	resume({ others: e, until: t }) {
		f(B, this) ?? p(B, this, f(ah, this)?.others), p(V, this, Math.max(f(V, this) ?? 0, t)), e !== void 0 && (p(B, this, Math.max(f(B, this) ?? e, e)), p(ih, this, !0));
	}
	release() {
		p(B, this, p(V, this, void 0)), p(ih, this, !1);
	}
	update(e, t, n) {
		p(rh, this, e), f(V, this) !== void 0 && p(V, this, t ? 1e400 : Math.min(f(V, this), n + nh)), f(B, this) !== void 0 && e !== void 0 && (p(B, this, Math.max(f(B, this), e - 1)), f(ih, this) || p(B, this, Math.min(f(B, this), e)));
	}
	agrees(e) {
		return f(B, this) !== void 0 && e !== void 0 && this.shown(e) === f(rh, this);
	}
	shown(e) {
		if (f(rh, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, f(B, this) === void 0 || e === void 0 ? f(rh, this) : f(B, this) + t);
	}
};
function ch(e) {
	return f(rh, this) === void 0 || e === void 0 ? void 0 : f(rh, this) - Number(e);
}
// client/src/kept.ts
var lh = /* @__PURE__ */ new WeakMap(), uh = class {
	constructor(e, t) {
		u(this, lh, void 0), p(lh, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return dh((t) => JSON.parse(t.getItem(f(lh, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = f(lh, this) + e;
		return !!dh((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (dh((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(f(lh, this))).map((e) => e.slice(f(lh, this).length));
	}
}, dh = (e) => eu(() => h && e(localStorage)), eg = 36e5, tg = /* @__PURE__ */ new WeakMap(), ng = class {
	constructor(e, t) {
		u(this, tg, void 0), p(tg, this, new uh(e, "count")), this.prune(t - eg);
	}
	ids() {
		return f(tg, this).names();
	}
	get(e) {
		return f(tg, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? f(tg, this).set(e, n) : a && f(tg, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		f(tg, this).sift(({ until: t }) => e < t);
	}
}, rg = 1e4, ig = /* @__PURE__ */ new WeakMap(), ag = /* @__PURE__ */ new WeakSet(), og = class {
	constructor(e) {
		g(this, ag), u(this, ig, void 0), p(ig, this, new uh(e, "click"));
	}
	put(e) {
		return d(ag, this, sg).call(this, e) || f(ig, this).set(cg(e), e);
	}
	remove(e) {
		d(ag, this, sg).call(this, e) || f(ig, this).set(cg(e));
	}
	all(e) {
		return f(ig, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + rg));
	}
};
function sg(e) {
	return (f(ig, this).get(cg(e))?.click?.at ?? 0) > e.click.at;
}
var cg = ({ who: e, id: t }) => JSON.stringify([e, t]);
// client/src/token.ts
function lg(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var ug = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function dg(e) {
	let t = lg(e);
	if (!t) throw new S("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !ug.has(e))));
}
var e_ = 864e5, 
// client/src/guest.ts
t_ = "\0guest", n_ = 864e5, r_ = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakSet(), a_ = class {
	constructor(e) {
		g(this, U), u(this, r_, void 0), u(this, H, void 0), u(this, i_, void 0), p(r_, this, e), p(H, this, new uh(e.gateway, "guest"));
	}
	get exists() {
		return !!(l_.call(d(U, this)) ?? d(U, this, W).call(this));
	}
	get possible() {
		return this.exists || f(H, this).set("probe", "0".repeat(64)) && f(H, this).set("probe");
	}
	async request(e, t, n) {
		let r = d(U, this, W).call(this);
		try {
			if (r) return await d(U, this, c_).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(l_.call(d(U, this)) ?? n)) throw e;
		}
		if (!l_.call(d(U, this)) && !f(H, this).set("secret", u_())) throw new S("failed", "the browser's storage is full");
		(n || !f(i_, this)) && p(i_, this, d(U, this, s_).call(this, n).finally(() => p(i_, this, void 0)));
		let { token: i, receipt: a } = await f(i_, this);
		return n && a ? { receipt: a } : d(U, this, c_).call(this, "pass", i, e, t);
	}
	async renew() {
		let e = d(U, this, W).call(this);
		e && Date.now() >= e.since + n_ && await d(U, this, s_).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...f(H, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await d(U, this, o_).call(this, t, e).catch((e) => e.status === 401 || m(e));
	}
};
async function o_(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = d(U, this, W).call(this, e) ?? m(new S("failed", "another tab has moved the guest", 0));
		return d(U, this, c_).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(d(U, this, W).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : m(e));
		if (a.length === 0 && s) throw new S("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", io(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), f(H, this).set(e), e === "pass" && f(H, this).set("secret"));
}
async function s_(e, t) {
	let [n, r] = [l_.call(d(U, this)), d(U, this, W).call(this)], i = await f(r_, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [d(U, this, W).call(this), dg(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && dg(a.token) === o;
	return (!a || s || f(H, this).set(`former ${dg(a.token)}`, a)) && (f(H, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), f(H, this).set(`former ${o}`)), i;
}
async function c_(e, t, n, r) {
	let i = await f(r_, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [d(U, this, W).call(this, e), i];
	return o && a && dg(a.token) === dg(t) && f(H, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function l_() {
	return f(H, this).get("secret");
}
function W(e = "pass") {
	return f(H, this).get(e);
}
var u_ = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
d_ = 36e5, e1 = /* @__PURE__ */ new WeakMap(), t1 = /* @__PURE__ */ new WeakMap(), n1 = class {
	constructor(e) {
		_(this, "receipt", void 0), u(this, e1, void 0), u(this, t1, /* @__PURE__ */ new Map()), p(e1, this, e);
	}
	forget() {
		this.receipt = void 0, f(t1, this).clear();
	}
	abandoned(e, t) {
		return t - (f(t1, this).get(e) ?? t) >= d_;
	}
	async write(e, t) {
		let { receipt: n } = await f(e1, this).request(e, t ? io(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new S("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return f(t1, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(tn(e), t);
		if (!Array.isArray(n)) throw new S("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return f(e1, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await f(e1, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return f(t1, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (f(t1, this).get(t) ?? -1e400) < d_) throw new S("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
r1 = /* @__PURE__ */ new WeakMap(), i1 = /* @__PURE__ */ new WeakMap(), a1 = /* @__PURE__ */ new WeakMap(), o1 = /* @__PURE__ */ new WeakMap(), s1 = /* @__PURE__ */ new WeakSet(), c1 = class {
	constructor(e = "", t) {
		g(this, s1), _(this, "gateway", void 0), u(this, r1, void 0), u(this, i1, void 0), u(this, a1, void 0), u(this, o1, void 0), this.gateway = ro(e), p(r1, this, t);
	}
	prepare() {
		f(r1, this) === void 0 && d(s1, this, l1).call(this).catch(() => void 0);
	}
	expire() {
		p(a1, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await d(s1, this, l1).call(this).catch((e) => f(o1, this) ?? m(e))).guests;
		f(i1, this) ?? p(i1, this, no(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await f(i1, this).catch(() => d(s1, this, l1).call(this));
		return !!(f(o1, this) ?? p(o1, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return no(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = f(r1, this) ?? (f(o1, this) ?? await d(s1, this, l1).call(this)).api;
		return no(ro(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (f(r1, this) !== void 0) throw e;
			this.expire();
			let t = d(s1, this, l1).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new S("failed", "the API has moved", 0) : e;
		});
	}
};
function l1() {
	return f(a1, this) ?? p(a1, this, no(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => p(o1, this, e), (e) => (this.expire(), m(e))));
}
// client/src/session.ts
var u1 = 1e4, d1 = /* @__PURE__ */ new WeakMap(), e0 = /* @__PURE__ */ new WeakMap(), t0 = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), n0 = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), r0 = /* @__PURE__ */ new WeakMap(), i0 = /* @__PURE__ */ new WeakMap(), a0 = /* @__PURE__ */ new WeakMap(), o0 = /* @__PURE__ */ new WeakMap(), s0 = /* @__PURE__ */ new WeakSet(), c0 = class {
	constructor(e, t, n) {
		g(this, s0), _(this, "gateway", void 0), _(this, "who", void 0), u(this, d1, void 0), u(this, e0, void 0), u(this, t0, void 0), u(this, G, void 0), u(this, n0, void 0), u(this, K, void 0), u(this, r0, void 0), u(this, i0, !1), u(this, a0, !0), u(this, o0, 0), p(n0, this, new c1(e.gateway, e.api)), this.gateway = f(n0, this).gateway, p(d1, this, e), p(e0, this, t), p(t0, this, n), p(G, this, new a_(f(n0, this)));
	}
	async insist() {
		if (p(a0, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		f(n0, this).expire(), p(K, this, void 0), clearTimeout(f(r0, this));
	}
	reset() {
		this.expire(), d(s0, this, d0).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = f(K, this) ?? p(K, this, d(s0, this, u0).call(this, d(s0, this, l0).call(this))), t = await e.catch((e) => new S("failed", `no token: ${String(e)}`, 0));
			if (e === f(K, this) || f(K, this) === void 0 && t instanceof S) {
				if (t instanceof S) throw this.expire(), t;
				return d(s0, this, d0).call(this, f(d1, this).name ?? (t === "\0guest" ? "\0guest" : t ? dg(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = f(o0, this), i = () => {
			if (this.who === null || r !== f(o0, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [f(K, this), this.who === t_];
			if (i(), s && !f(G, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			f(t0, this).call(this) && f(n0, this).prepare();
			let c = `/viewers/${encodeURIComponent(f(d1, this).name ?? "me")}`, l = await (s ? f(G, this).request(e, t, n) : f(n0, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof S)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === f(K, this) && (p(i0, this, !0), this.expire());
		}
	}
	async adoptGuest(e) {
		let t = this.who === t_;
		t && await f(G, this).renew().catch(() => void 0), await f(G, this).move(e, !t);
	}
	gone() {
		return this.who === null ? new S("signed-out", "nobody is signed in") : new S("failed", "the viewer has changed");
	}
};
async function l0() {
	let e = f(i0, this);
	p(i0, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, to, "the function did not answer in time");
		(async () => f(d1, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || f(d1, this).name !== void 0 || !f(G, this).possible) return t;
	let { exists: n } = f(G, this);
	return await f(n0, this).guests(f(a0, this) && !n).catch((e) => n || e.status !== 404 && m(e)) ? t_ : t;
}
function u0(e) {
	let t = () => {
		if (h?.hidden || !f(t0, this).call(this)) return this.expire();
		let t = d(s0, this, l0).call(this);
		t.then(() => {
			e === f(K, this) && (p(K, this, d(s0, this, u0).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(u1));
	}, n = (n) => {
		h && e === f(K, this) && p(r0, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = lg(e) ?? {};
		if (typeof n != "number") return e_;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(e_, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function d0(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && p(o0, this, (t = f(o0, this), ++t)), this.who = e, f(e0, this).call(this, n);
}
// client/src/video.ts
var ev = 36e5, tv = (e) => ({
	id: e,
	choice: new om(Math.random),
	count: new sh(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), nv = ({ count: e, followers: t }) => !h?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, rv = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function iv(e, t, n) {
	let { choice: r, count: i } = e;
	rv(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function av(e, t, n) {
	e.count.release(), e.since = n, ov(e, t, void 0, n);
}
function ov(e, t, n, r) {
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
function sv({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
// client/src/viewer.ts
var cv = 20, lv = 200, uv = 5e3, dv = 6e5, q = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), ey = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), ty = /* @__PURE__ */ new WeakMap(), ny = /* @__PURE__ */ new WeakMap(), ry = /* @__PURE__ */ new WeakMap(), iy = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), ay = class {
	constructor(e = {}) {
		g(this, Q), _(this, "counter", void 0), u(this, q, void 0), u(this, J, void 0), u(this, Y, void 0), u(this, ey, void 0), u(this, X, void 0), u(this, Z, /* @__PURE__ */ new Map()), u(this, ty, !1), u(this, ny, void 0), u(this, ry, void 0), u(this, iy, 1e400), p(q, this, new c0(e, (e) => d(Q, this, t2).call(this, e), () => f(Z, this).size > 0)), p(J, this, new n1(f(q, this))), p(Y, this, !!e.token || e.name !== void 0), p(ey, this, new og(f(q, this).gateway)), p(X, this, new ng(f(q, this).gateway, Date.now())), this.counter = e.counter ?? il(f(q, this).gateway), f(ey, this).all(Date.now()).length !== 0 && queueMicrotask(() => {
			f(Y, this) && d(Q, this, n2).call(this, void 0), d(Q, this, e2).call(this);
		});
	}
	like(e) {
		return d(Q, this, sy).call(this, e, !0);
	}
	unlike(e) {
		return d(Q, this, sy).call(this, e, !1);
	}
	toggle(e) {
		return d(Q, this, sy).call(this, e, !f(Z, this).get(String(e))?.choice.liked, Date.now() + ev);
	}
	async check(e) {
		let t = [];
		for (let n of dt(ct(e, m), lv)) t.push(...(await f(J, this).check(n, oy.call(d(Q, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return f(J, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, oy.call(d(Q, this)));
	}
	async erase() {
		let { who: e } = f(q, this);
		for (let e of f(Z, this).values()) e.choice.letGo(), d(Q, this, $).call(this, e);
		if (await Promise.all([...f(Z, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== f(q, this).who) throw f(q, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await f(J, this).write("DELETE")
		};
		f(X, this).prune(Date.now());
		for (let e of f(X, this).ids()) d(Q, this, cy).call(this, e);
		d(Q, this, i2).call(this, void 0, t), d(Q, this, a2).call(this, void 0, t);
	}
	reset() {
		f(q, this).reset(), d(Q, this, e2).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {} } = {}) {
		let [a] = ct([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (a === void 0) return () => void 0;
		let [o, s] = [d(Q, this, cy).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), d(Q, this, $).call(this, o);
		};
		o.followers.add(s), f(Y, this) && f(q, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return d(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), d(Q, this, o2).call(this, Date.now() + cv);
		};
	}
};
function oy() {
	return f(J, this).receipt ?? f(X, this).receipt(Date.now());
}
async function sy(e, t, n) {
	let r = ct([e], m)[0];
	f(q, this).who === null && await f(q, this).insist();
	let { choice: i, count: a, waiters: o } = d(Q, this, cy).call(this, r);
	a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	d(Q, this, c2).call(this);
	let c = await s;
	return c instanceof S ? m(c) : c;
}
function cy(e) {
	h && !f(ty, this) && d(Q, this, uy).call(this, h);
	let t = f(Z, this).get(e);
	return t || (t = tv(e), f(Z, this).set(e, t), d(Q, this, ly).call(this, t)), t;
}
function ly(e) {
	let { who: t } = f(q, this), n = t === void 0 && !f(Y, this) && f(X, this).get(e.id)?.who === "\0guest";
	{
		let r = f(X, this), i = n ? t_ : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
}
function uy(e) {
	p(ty, this, !0);
	let t = () => eu(() => {
		p(ny, this, new BroadcastChannel(`like-button ${f(q, this).gateway}`)), f(ny, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === f(q, this).who) return n && d(Q, this, a2).call(this, t, n);
			n || d(Q, this, e2).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of f(Z, this).values()) t.mark(e.liked);
		if (!e.hidden) {
			f(q, this).expire();
			for (let e of f(Z, this).values()) e.choice.hurry(), d(Q, this, ly).call(this, e);
			d(Q, this, a2).call(this, void 0, {});
		}
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		f(ny, this)?.close(), p(ny, this, void 0), d(Q, this, s2).call(this);
		for (let e of f(Z, this).values()) sv(e, f(X, this), Date.now());
		for (let { unsent: e } of f(Z, this).values()) e && !e.who && f(ey, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (f(ny, this) || t(), n(), d(Q, this, dy).call(this));
	});
}
function dy() {
	for (let e of f(Z, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, d(Q, this, ly).call(this, e), d(Q, this, $).call(this, e);
	let { who: e } = f(q, this);
	e && d(Q, this, n2).call(this, e), f(q, this).identify().then(() => f(Y, this) && f(q, this).who && d(Q, this, n2).call(this, void 0), () => void 0);
}
function e2() {
	f(q, this).expire(), f(q, this).identify().catch(() => void 0);
}
function t2(e) {
	let { who: t } = f(q, this);
	if (t !== void 0 && d(Q, this, i2).call(this), e) {
		f(J, this).forget();
		for (let e of f(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(f(q, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new om(Math.random), !f(Y, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new sh(), rv(e) || e.count.mark(void 0);
		}
	}
	for (let e of f(Z, this).values()) d(Q, this, ly).call(this, e), d(Q, this, $).call(this, e);
	t && (f(Y, this) && d(Q, this, n2).call(this, void 0), d(Q, this, n2).call(this, t), d(Q, this, r2).call(this, t));
}
function n2(e) {
	let t = Date.now();
	for (let n of f(ey, this).all(t).filter(({ who: t }) => t === e)) {
		let e = d(Q, this, cy).call(this, n.id);
		n.who !== f(q, this).who && f(ey, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t), d(Q, this, $).call(this, e);
	}
}
async function r2(e, t = uv) {
	let n = await f(q, this).adoptGuest(async (t) => {
		if (e !== f(q, this).who) throw f(q, this).gone();
		let n = await f(J, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : m(e));
		if (!n) return !1;
		d(Q, this, i2).call(this, t, { receipt: n }), d(Q, this, a2).call(this, t, { receipt: n });
		let { liked: r } = await f(J, this).check([t], n);
		return r.includes(t) || m(new S("refused", "the viewer may be at a limit", dv));
	}).catch((e) => e);
	e === f(q, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && d(Q, this, n2).call(this, t_) : setTimeout(() => void d(Q, this, r2).call(this, e, Math.min(2 * t, dv)), Math.max(n.retryAfter, t)));
}
function i2(e, t) {
	f(ny, this)?.postMessage({
		who: f(q, this).who,
		id: e,
		news: t
	});
}
function a2(e, t) {
	t.receipt && f(J, this).keep(t.receipt);
	for (let [n, r] of f(Z, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? iv(r, f(X, this), f(q, this).who) : i && r.count.hold(void 0), r.choice.hear(t), d(Q, this, $).call(this, r);
	}
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		f(q, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), ov(e, f(X, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, f(ey, this), f(Y, this) ? r ?? void 0 : t_), d(Q, this, o2).call(this, Math.max(i + cv, Math.min(t.due, nv(e)))), function(e, t) {
		let { choice: n, count: r, likes: i, countError: a, followers: o, presumed: s } = e, { liked: c, pending: l, delayed: ee, clickError: te, readError: ne } = n;
		if (!l) for (let t of e.waiters.splice(0)) t(te ?? !!c);
		let re = r.shown(s && !l ? s.liked : c), ie = te ?? (t ? void 0 : ne) ?? a, ae = {
			liked: c,
			total: re,
			stale: !!i && (i.stale || !!a),
			pending: l,
			delayed: ee,
			signedOut: t,
			error: ie
		};
		for (let e of [...o]) Object.entries(ae).every(([t, n]) => e.last?.[t] === n) || (e.last = ae, queueMicrotask(() => o.has(e) && e.changed(ae)));
	}(e, r === null);
}
function o2(e) {
	e >= f(iy, this) || (d(Q, this, s2).call(this), p(iy, this, e), p(ry, this, setTimeout(() => d(Q, this, c2).call(this), e - Date.now())));
}
function s2() {
	clearTimeout(f(ry, this)), p(iy, this, 1e400);
}
function c2() {
	d(Q, this, s2).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of f(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			f(Z, this).delete(n);
			continue;
		}
		e >= nv(r) && d(Q, this, l2).call(this, r);
		let o = i.next(e);
		o && "write" in o ? f(J, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && d(Q, this, i2).call(this, n, t), d(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), d(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of dt([...n.keys()], lv)) d(Q, this, u2).call(this, t, n, e);
}
async function l2(e) {
	let { id: t, choice: n, count: r } = e;
	if (rv(e) && r.agrees(n.liked)) return av(e, f(X, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [f(J, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === f(J, this).receipt;
	o && s && av(e, f(X, this), Date.now()), d(Q, this, $).call(this, e);
}
async function u2(e, t, n) {
	let r = Date.now(), i = await f(J, this).check(e, n).catch((e) => e), a = !!n && f(J, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof S ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = f(Z, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), d(Q, this, $).call(this, o), c.held?.others === void 0 && nv(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/button.ts
var d2 = e("like-button", r), 
// client/src/embed-button.ts
e4 = import.meta.url;
d2.viewer ??= new ay({ gateway: new URL(".", e4) });
export { d2 as LikeButtonElement, S as LikeError, ay as Viewer };
