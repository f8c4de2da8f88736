// client/src/attempt.ts
function uc(e) {
	try {
		return e();
	} catch {}
}
// client/src/dom.ts
var ec = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function td(e, t, ...n) {
	let r = uc(() => {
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
function s(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var c = (e) => e !== null && e !== "false", l = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), ee = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function te(e) {
	return e && (e.closest("[lang]")?.getAttribute("lang") ?? te(e.getRootNode().host));
}
function ne(e, t) {
	if (t === void 0) return "–";
	let n = c(e.getAttribute("compact")) ? { notation: "compact" } : void 0;
	try {
		return Math.max(0, t).toLocaleString(te(e)?.replaceAll("_", "-"), n);
	} catch {
		return Math.max(0, t).toLocaleString(void 0, n);
	}
}
var u = /* @__PURE__ */ new WeakMap(), d;
function re(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return d ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) u.get(t)?.(n);
	}, { rootMargin: "25%" }), u.set(e, r), d.observe(e), () => {
		d.unobserve(e), u.delete(e), r(!1);
	};
}
var ie = /* @__PURE__ */ new Set(), ae = 1e4;
function oe(e, t) {
	let { message: n } = t;
	s(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && !ie.has(n) && (ie.add(n), setTimeout(() => ie.delete(n), ae), console.error(t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function se(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	se(e, t), t.set(e, n);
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
var ce = 5e3, le = 6e4;
function ue({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var de = /* @__PURE__ */ new WeakMap(), et = /* @__PURE__ */ new WeakMap(), tt = class {
	constructor() {
		f(this, de, 0), f(this, et, 0);
	}
	get waits() {
		return Date.now() < m(et, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? ue(e.cause) : 0;
		h(et, this, Date.now() + Math.max(r, Math.min(ce * (2 ** (h(de, this, (t = m(de, this), n = t++, t)), n) - 1), le)));
	}
	worked() {
		h(de, this, h(et, this, 0));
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
function g(e) {
	throw e;
}
var st = 7e3;
function ct(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = lt(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > st || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var lt = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function ut(e) {
	let t = e.filter((e) => !e.includes(",")).map(lt), n = e.filter((e) => e.includes(",")).map((e) => `id=${lt(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	se(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function dt(e) {
	"@babel/helpers - typeof";
	return dt = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, dt(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function v(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (dt(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (dt(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return dt(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/stream.ts
var en = 20, tn = 5e3, nn = 3e4, rn = 2, an = 2, on = typeof document > "u" ? void 0 : document, y = /* @__PURE__ */ new WeakMap(), sn = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakMap(), ln = /* @__PURE__ */ new WeakMap(), un = /* @__PURE__ */ new WeakMap(), dn = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakSet(), rr = /* @__PURE__ */ new WeakMap(), ir = class {
	constructor(e, t = 5e3) {
		_(this, nr), v(this, "works", !1), f(this, y, void 0), f(this, sn, void 0), f(this, cn, new tt()), f(this, ln, !1), f(this, un, void 0), f(this, dn, 1e400), f(this, er, void 0), f(this, tr, void 0), f(this, rr, () => {
			h(er, this, void 0);
			let e = m(y, this).wanted();
			if (on?.removeEventListener("visibilitychange", m(rr, this)), e && on?.addEventListener("visibilitychange", m(rr, this)), e && !on?.hidden) return m(y, this).begin();
			p(nr, this, ar).call(this), clearTimeout(m(tr, this)), h(tr, this, void 0), m(y, this).end?.();
		}), h(y, this, e), h(sn, this, t);
	}
	get opened() {
		return m(tr, this) !== void 0;
	}
	update() {
		m(er, this) ?? h(er, this, setTimeout(m(rr, this), en));
	}
	open() {
		p(nr, this, ar).call(this), this.opened || this.pollLater(), h(ln, this, m(cn, this).waits);
		let e = m(y, this).url(), t = e && !m(ln, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && uc(() => new EventSource(e));
		if (!t) return !1;
		h(un, this, t), h(dn, this, Date.now() + nn);
		let n = 1e400, r = () => h(dn, this, Date.now() + rn * n);
		t.addEventListener("heartbeat", ({ data: e }) => {
			n = JSON.parse(e).every, r();
		});
		for (let [e, n] of Object.entries(m(y, this).events)) t.addEventListener(e, ({ data: e }) => {
			this.works = !0, m(cn, this).worked(), r(), n(JSON.parse(e));
		});
		return t.onerror = () => {
			t.readyState === an && m(cn, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, h(dn, this, Date.now() + nn);
		}, !0;
	}
	pollLater(e = m(sn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(tr, this)), h(tr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(dn, this);
			e && this.works && m(y, this).silent?.(), (e || m(ln, this) || m(un, this)?.readyState === an || Date.now() > t + tn) && this.open(), m(y, this).poll();
		}, e));
	}
};
function ar() {
	m(un, this)?.close(), h(un, this, void 0), h(dn, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var or = 100, sr = 5e3, cr = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakSet(), ri = class {
	constructor(e) {
		_(this, C), f(this, cr, void 0), f(this, b, /* @__PURE__ */ new Map()), f(this, x, void 0), f(this, lr, new tt()), f(this, ur, /* @__PURE__ */ new Set()), f(this, dr, /* @__PURE__ */ new Set()), f(this, S, /* @__PURE__ */ new Set()), f(this, ei, 0), f(this, ti, void 0), f(this, ni, !1), h(cr, this, e), h(x, this, new ir({
			wanted: () => si.call(p(C, this)),
			begin: () => p(C, this, ii).call(this),
			end: () => this.end(),
			url: () => m(S, this).size > 0 ? e.url([...m(S, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(C, this, ui).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => p(C, this, li).call(this, (e) => !m(x, this).works || !m(S, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(at(e, (e, t) => a.push(setTimeout(() => na(i, e, t)))));
		for (let e of o) {
			let n = m(b, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(b, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return m(x, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = m(b, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && m(b, this).delete(e);
			}
			m(x, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return m(dr, this).add(t), p(C, this, oi).call(this, or), () => void m(dr, this).delete(t);
	}
	end() {
		clearTimeout(m(ti, this)), h(ti, this, void 0), h(ei, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || m(lr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(cr, this).cachedFor);
		for (let t of e) m(ur, this).add(t);
		try {
			let r = await m(cr, this).counts(e, (e, t) => p(C, this, di).call(this, e, t), t);
			return m(lr, this).worked(), p(C, this, ui).call(this, r, n), si.call(p(C, this)) || m(x, this).update(), !r.stale;
		} catch (t) {
			m(lr, this).failed(t), m(x, this).works || this.fresh(!0);
			for (let n of e) p(C, this, di).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(ur, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(ni, this) && (h(ni, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(b, this).values()) e.likes && p(C, this, ea).call(this, e, e.likes);
	}
};
function ii() {
	let e = !m(x, this).opened;
	p(C, this, ai).call(this), p(C, this, li).call(this, () => e);
}
function ai() {
	let { opened: e } = m(x, this), t = new Set([...m(dr, this)].map(({ id: e }) => e)), n = p(C, this, ci).call(this, ta), r = m(cr, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(S, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(S, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ei, this)) return p(C, this, oi).call(this, Math.min(m(ei, this) - Date.now(), sr));
		h(ei, this, Date.now() + sr);
	}
	h(S, this, new Set(r)), m(x, this).open();
}
function oi(e) {
	m(x, this).opened && (m(ti, this) ?? h(ti, this, setTimeout(() => {
		h(ti, this, void 0), p(C, this, ai).call(this);
	}, e)));
}
function si() {
	return [...m(b, this).values()].some((e) => ta(e) || !e.likes);
}
function ci(e) {
	return [...m(b, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function li(e) {
	let t = p(C, this, ci).call(this, (t, n) => !m(ur, this).has(n) && (!t.likes || ta(t) && e(n)));
	this.read(t, m(x, this).works && t.some((e) => m(S, this).has(e)));
}
function ui({ videos: e, stale: t = m(ni, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(x, this).works ? m(ni, this) : t, n);
	for (let t of e) {
		let e = m(b, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), p(C, this, ea).call(this, e, t));
	}
}
function di(e, t) {
	let n = m(b, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) na(r, e, t);
}
function ea(e, t) {
	let n = this.shown({
		...t,
		stale: m(ni, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ta = ({ followers: e }) => [...e].some(({ live: e }) => e);
function na({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/gateway.ts
var ra = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), ia = /* @__PURE__ */ new WeakMap(), aa = /* @__PURE__ */ new WeakMap(), oa = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), sa = class {
	constructor(e = "", t = 200, n) {
		_(this, w), f(this, ia, void 0), f(this, aa, void 0), f(this, oa, void 0), h(ia, this, String(e).replace(/\/+$/, "")), h(aa, this, t), h(oa, this, n);
	}
	async counts(e, t = g) {
		let n = at(e, t), r = [];
		for (let e of this.groups(n)) r.push(await p(w, this, ca).call(this, `videos/likes?${ut(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(it(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ra(r)
		};
	}
	async history(e, t = {}) {
		at([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(w, this, ca).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return at([e], g), p(w, this, ca).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return p(w, this, ca).call(this, "videos/trending", {
			...e,
			of: "both"
		}, m(oa, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await p(w, this, ca).call(this, `totals?${ut(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ra(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(w, this, la).call(this, `${t}/stream?${ut(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return p(w, this, la).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return ct(e, m(aa, this));
	}
};
async function ca(e, t, n) {
	let r = await fetch(p(w, this, la).call(this, e, t), {
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(1e4)
	});
	if (r.ok) return r.json();
	let i = await r.json().catch(() => ({}));
	throw Error(`like counter: ${i.detail ?? `the gateway answered ${r.status}`}`, { cause: r });
}
function la(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${m(ia, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ua = 1e3, da = /* @__PURE__ */ new WeakMap(), eo = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), to = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), no = class {
	constructor(e) {
		_(this, D), f(this, da, void 0), f(this, eo, /* @__PURE__ */ new Set()), f(this, T, new ir({
			wanted: () => m(eo, this).size > 0,
			begin: () => p(D, this, ro).call(this),
			end: () => p(D, this, io).call(this),
			url: () => m(da, this).url,
			events: {
				feed_state: ({ stale: e }) => p(D, this, oo).call(this, e),
				trending: (e) => p(D, this, so).call(this, e)
			},
			silent: () => p(D, this, oo).call(this, !0),
			poll: () => void p(D, this, ao).call(this)
		})), f(this, to, new tt()), f(this, E, void 0), h(da, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(E, this) && t(m(E, this)), m(eo, this).add(t), m(T, this).update(), () => {
			m(eo, this).delete(t), m(T, this).update();
		};
	}
};
function ro() {
	m(T, this).opened || m(T, this).pollLater(m(T, this).open() ? ua : 0);
}
function io() {
	m(eo, this).size === 0 && h(E, this, void 0);
}
async function ao() {
	if (m(T, this).works && m(E, this) || m(to, this).waits) return;
	let e = m(E, this);
	try {
		let t = await m(da, this).request();
		m(to, this).worked(), m(T, this).opened && (!m(T, this).works || m(E, this) === e) && p(D, this, so).call(this, t);
	} catch (e) {
		m(to, this).failed(e), m(T, this).works || p(D, this, oo).call(this, !0);
	}
}
function oo(e) {
	m(E, this) && p(D, this, so).call(this, {
		...m(E, this),
		stale: e
	});
}
function so({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(E, this))) {
		h(E, this, r);
		for (let e of [...m(eo, this)]) e(r);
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
}), uo = /* @__PURE__ */ new WeakMap(), es = /* @__PURE__ */ new WeakMap(), ts = class extends ri {
	constructor(...e) {
		super(...e), f(this, uo, -1e400), f(this, es, void 0);
	}
	fresh(e, t) {
		!e && t && h(uo, this, Math.max(m(uo, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(uo, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(es, this) ?? h(es, this, setTimeout(() => {
			h(es, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(es, this)), h(es, this, void 0);
	}
}, 
// client/src/index.ts
ns = (e) => console.error(e), rs = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakMap(), os = /* @__PURE__ */ new WeakMap(), ss = /* @__PURE__ */ new WeakMap(), cs = /* @__PURE__ */ new WeakSet(), ls = class extends sa {
	constructor(...e) {
		super(...e), _(this, cs), f(this, is, new ts({
			counts: (e, t) => p(cs, this, us).call(this, e, t),
			cachedFor: 0,
			events: co,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, as, new ri({
			counts: (e, t, n) => p(cs, this, ds).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...co,
				totals: rs
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(os, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, os, !0), f(this, ss, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ns) {
		return m(is, this).follow(e, t, n);
	}
	followTotals(e, t, n = ns, { live: r = !0 } = {}) {
		return m(as, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(as, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(is, this), m(as, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = m(ss, this).get(n) ?? new no({
			request: () => this.trending(e),
			url: n
		});
		return m(ss, this).set(n, r), r.follow(t);
	}
};
async function us(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(lo)
	};
}
async function ds(e, t, n) {
	try {
		if (m(os, this)) return rs(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(cs, this, us).call(this, e, t);
	return h(os, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, tc = t[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function nc(e) {
	let t = e.replace(/\/+$/, ""), n = tc.get(t) ?? new ls(t);
	return tc.set(t, n), n;
}
// client/src/like-counter-element.ts
var rc, ic = "\n  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }\n  :host([hidden]) { display: none }\n  :host([stale]) { opacity: 0.6 }\n  svg { width: 1.1em; height: 1.1em; fill: #d6336c; stroke: none }\n  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }", ac = /* @__PURE__ */ new WeakMap(), oc = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakSet(), n = class extends ec {
	constructor(...e) {
		super(...e), _(this, O), f(this, ac, void 0), f(this, oc, {}), f(this, sc, {}), f(this, cc, void 0), f(this, lc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(lc, this, e), s(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		s(this, "gateway", e);
	}
	connectedCallback() {
		o(this, ["video", "gateway"]), this.shadowRoot || td(this, ic, a(), i("span", "count"), document.createElement("i")), p(O, this, dc).call(this);
	}
	disconnectedCallback() {
		m(ac, this)?.call(this), h(ac, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(cc, this, ee(n)), m(ac, this) && (e === "video" || e === "gateway" || e === "live" ? p(O, this, dc).call(this) : n !== t && p(O, this, el).call(this, m(sc, this)));
	}
};
function dc() {
	m(ac, this)?.call(this);
	let e = this.video, t = e ? e === String(m(lc, this)) ? m(lc, this) ?? e : e : void 0, n = nc(this.gateway ?? rc.gatewayOf(this)), r = m(oc, this);
	h(oc, this, {
		id: t,
		counter: n
	}), r.id !== void 0 && t !== r.id && h(cc, this, void 0), p(O, this, el).call(this, t === r.id && n === r.counter ? m(sc, this) : {});
	let i = n.followTotals(t === void 0 ? [] : [t], (e) => p(O, this, el).call(this, e), (e) => {
		p(O, this, el).call(this, {
			...m(sc, this),
			stale: (m(sc, this).total ?? m(cc, this)) !== void 0,
			error: e
		}), oe(this, e);
	}, { live: !l(this, "live") }), a = t === void 0 ? void 0 : re(this, () => n.prefer(t));
	h(ac, this, () => {
		i(), a?.();
	});
}
function el(e) {
	let { total: t = m(cc, this), stale: n, error: r } = h(sc, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = ne(this, t), a.textContent = t === void 0 ? "" : t === 1 ? " like" : " likes", this.toggleAttribute("stale", !!n), s(this, "error", r?.message);
}
rc = n, v(n, "observedAttributes", [
	"video",
	"gateway",
	"live",
	"total",
	"compact",
	"lang",
	"stale",
	"error"
]), v(n, "gatewayOf", () => ""), n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", n);
var tl = 1e4, nl = 4, k = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakMap(), il = /* @__PURE__ */ new WeakMap(), al = /* @__PURE__ */ new WeakMap(), ol = /* @__PURE__ */ new WeakSet(), sl = class {
	constructor(e) {
		_(this, ol), v(this, "region", i("div", "status")), f(this, k, i("span", "message")), f(this, rl, void 0), f(this, il, void 0), f(this, al, 0), h(rl, this, e), this.region.setAttribute("role", "status"), this.region.append(m(k, this));
	}
	say(e) {
		if (clearTimeout(m(il, this)), m(al, this) && cancelAnimationFrame(m(al, this)), m(k, this).textContent = "", !e) return m(k, this).removeAttribute("popover");
		h(il, this, setTimeout(() => this.say(""), tl)), "showPopover" in m(k, this) && getComputedStyle(m(k, this)).position === "fixed" && p(ol, this, cl).call(this), m(k, this).textContent = e;
	}
};
function cl() {
	let e = m(k, this);
	if (h(al, this, requestAnimationFrame(() => p(ol, this, cl).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(rl, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - nl);
	e.style.setProperty("--x", `${Math.max(nl, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var ll = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0 1em 0 .8em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:hover{border-color:currentColor}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", ul = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, dl = /* @__PURE__ */ new Set(), eu, tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakMap(), ru = /* @__PURE__ */ new WeakMap(), iu = /* @__PURE__ */ new WeakMap(), au = /* @__PURE__ */ new WeakMap(), ou = /* @__PURE__ */ new WeakMap(), su = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), cu = /* @__PURE__ */ new WeakMap(), lu = /* @__PURE__ */ new WeakMap(), uu = /* @__PURE__ */ new WeakMap(), du = /* @__PURE__ */ new WeakMap(), ed = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakSet(), r = class extends ec {
	constructor(...e) {
		super(...e), _(this, j), f(this, tu, void 0), f(this, nu, void 0), f(this, ru, void 0), f(this, iu, {}), f(this, au, {}), f(this, ou, !1), f(this, su, {}), f(this, A, {}), f(this, cu, !1), f(this, lu, !1), f(this, uu, void 0), f(this, du, void 0), f(this, ed, void 0);
	}
	static get viewer() {
		return eu;
	}
	static set viewer(e) {
		eu = e;
		for (let e of dl) p(j, e, ad).call(e);
	}
	get viewer() {
		return m(tu, this) ?? eu;
	}
	set viewer(e) {
		e !== m(tu, this) && (h(tu, this, e), p(j, this, ad).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(nu, this, e), s(this, "video", e);
	}
	connectedCallback() {
		o(this, ["video", "viewer"]), m(ru, this) ?? h(ru, this, p(j, this, rd).call(this)), dl.add(this), p(j, this, od).call(this);
	}
	disconnectedCallback() {
		dl.delete(this), p(j, this, ad).call(this);
	}
	attributeChangedCallback(e, t, n) {
		m(cu, this) || (e === "pressed" && (m(au, this).liked = h(ou, this, c(n))), e === "total" && (m(au, this).total = ee(n)), p(j, this, ad).call(this));
	}
	focus(e) {
		m(ru, this)?.button.focus(e);
	}
};
function nd() {
	let e = this.video;
	return e === String(m(nu, this)) ? m(nu, this) ?? e : e || void 0;
}
function rd() {
	let e = i("button", "button"), t = {
		button: e,
		heart: a(),
		label: i("span", "label"),
		count: i("span", "count"),
		message: new sl(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => {
		e.preventDefault(), p(j, this, ld).call(this);
	}, td(this, ll, e, t.count, t.message.region), t;
}
function id() {
	let { button: e, label: t } = m(ru, this);
	t.textContent = this.getAttribute("label") || "Like", s(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function ad() {
	m(lu, this) || (h(lu, this, !0), queueMicrotask(() => {
		h(lu, this, !1), p(j, this, od).call(this);
	}));
}
function od() {
	let e = m(du, this);
	if (m(ed, this)?.call(this), h(du, this, h(ed, this, void 0)), !dl.has(this)) return e && h(su, this, {
		liked: m(A, this).liked,
		total: m(A, this).total
	}), e?.();
	let [t, n, r, i] = [
		nd.call(p(j, this)),
		this.viewer,
		m(iu, this),
		sd.call(p(j, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(au, this) : {
		...m(su, this),
		...m(au, this)
	};
	m(au, this).total !== void 0 && (o.liked ??= m(ou, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(A, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(j, this, dd).call(this, ""), h(iu, this, {
		id: t,
		viewer: n
	}), h(su, this, o), h(au, this, {}), p(j, this, id).call(this), p(j, this, cd).call(this, s ? m(A, this) : o), t !== void 0 && n && (h(du, this, n.follow(t, (e) => p(j, this, cd).call(this, e), {
		count: i,
		live: !l(this, "live"),
		initial: o
	})), i && h(ed, this, re(this, () => n.counter.prefer(t)))), e?.();
}
function sd() {
	return !l(this, "count");
}
function cd(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: c } = e, { button: l, heart: ee, count: te } = m(ru, this), u = m(A, this);
	h(A, this, e), s(l, "aria-pressed", !!t), s(ee, "fill", t ? "currentColor" : "none"), te.textContent = sd.call(p(j, this)) ? ne(this, n) : "", h(cu, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) s(this, e, n ? "" : null);
	s(this, "error", c?.message), h(cu, this, !1);
	let d = !t != !u.liked;
	(d || !a != !u.delayed) && p(j, this, dd).call(this, a ? p(j, this, ud).call(this, "delayed") : ""), d && u.pending && !i && c && "kind" in c && p(j, this, dd).call(this, p(j, this, ud).call(this, c.kind)), c && c.message !== u.error?.message && oe(this, c);
}
function ld() {
	m(lu, this) && p(j, this, od).call(this);
	let { id: e, viewer: t } = m(iu, this);
	if (p(j, this, dd).call(this, m(A, this).delayed ? p(j, this, ud).call(this, "delayed") : ""), e === void 0 || !t) return p(j, this, cd).call(this, {
		...m(A, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(uu, this)?.id !== e || m(uu, this).ended) && h(uu, this, {
		id: e,
		before: m(A, this).liked
	});
	let n = m(uu, this);
	h(su, this, {}), t.toggle(e).then((t) => {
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
		n.ended = !0, e === nd.call(p(j, this)) && (t !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && p(j, this, dd).call(this, p(j, this, ud).call(this, t));
	});
}
function ud(e) {
	return this.getAttribute(`${e}-text`) ?? ul[e];
}
function dd(e) {
	m(ru, this).message.say(e);
}
v(r, "observedAttributes", [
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
// client/src/like-error.ts
var M = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), v(this, "kind", void 0), v(this, "retryAfter", void 0), v(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, ef = 6e4, tf = 5e3, nf = {
	first: 500,
	last: 3e4
}, rf = 6e4, af = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), of = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), sf = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), lf = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), uf = /* @__PURE__ */ new WeakMap(), df = /* @__PURE__ */ new WeakMap(), ep = /* @__PURE__ */ new WeakMap(), tp = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakSet(), np = class {
	constructor(e) {
		_(this, V), f(this, af, void 0), f(this, N, void 0), f(this, P, void 0), f(this, F, 0), f(this, I, "idle"), f(this, L, void 0), f(this, of, void 0), f(this, R, []), f(this, sf, 0), f(this, cf, 0), f(this, lf, !1), f(this, z, 0), f(this, B, 0), f(this, uf, 0), f(this, df, []), f(this, ep, void 0), f(this, tp, void 0), h(af, this, e);
	}
	get liked() {
		return m(I, this) === "write" ? m(P, this).liked : m(N, this);
	}
	get pending() {
		return m(I, this) !== "idle";
	}
	get unsent() {
		return m(I, this) === "write" && m(P, this).until ? m(P, this) : void 0;
	}
	get delayed() {
		return m(I, this) === "write" && m(lf, this);
	}
	get clickError() {
		return m(ep, this);
	}
	get readError() {
		return m(tp, this);
	}
	get due() {
		return m(L, this) ? 1e400 : m(I, this) === "write" ? m(sf, this) : m(z, this);
	}
	busy(e) {
		return this.pending || m(df, this).some(({ until: t }) => e < t + tf);
	}
	assume(e) {
		m(N, this) ?? h(N, this, e);
	}
	press(e, t, n) {
		h(F, this, Math.max(t, m(F, this) + 1)), h(P, this, {
			liked: e,
			at: m(F, this),
			...n && { until: n }
		}), h(B, this, 0), this.hurry(), p(V, this, op).call(this);
	}
	resume(e, t) {
		e.at <= m(F, this) || (p(V, this, ip).call(this, {
			...e,
			until: t + ef
		}), this.press(e.liked, e.at, e.until));
	}
	hurry() {
		h(sf, this, m(cf, this));
	}
	letGo() {
		m(P, this) && h(P, this, {
			liked: m(P, this).liked,
			at: m(P, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(of, this, void 0), h(z, this, 0), t && m(R, this).push(t), n && p(V, this, ip).call(this, n), e && (m(L, this) && m(L, this).click.liked !== e.liked && (m(L, this).crossed = !0), e.at > m(F, this) || e.at === m(F, this) && (e.liked || !m(P, this)?.liked) ? (h(F, this, e.at), h(P, this, e), h(N, this, e.liked), h(ep, this, void 0), h(B, this, 0), m(L, this) || h(I, this, "idle")) : m(P, this) && m(P, this).liked !== e.liked && p(V, this, op).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return m(I, this) === "write" ? (h(B, this, (t = m(B, this), ++t)), h(L, this, {
			click: m(P, this),
			covers: m(R, this).length,
			crossed: !1
		}), { write: m(P, this) }) : (h(z, this, 1e400), h(of, this, { after: m(R, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(L, this), a = n.liked === m(P, this).liked;
		if (h(L, this, void 0), h(z, this, h(uf, this, 0)), h(lf, this, typeof e != "string"), typeof e == "string") return m(R, this).splice(0, r, e), h(N, this, n.liked), a && !i && h(I, this, "verify"), {
			click: a ? m(P, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (m(P, this).until ?? 0), c = a && !s && (o > rf || m(B, this) >= 5);
		return (s || o <= rf) && (h(cf, this, t + o), h(sf, this, t + (c ? o : p(V, this, sp).call(this, m(B, this), o)))), c && (h(lf, this, !1), h(I, this, "idle"), h(P, this, void 0), h(ep, this, e)), o < 1e400 ? { lost: p(V, this, ip).call(this, {
			...n,
			until: t + ef
		}) } : void 0;
	}
	read(e, t, n, r) {
		e === m(of, this) && (h(of, this, void 0), h(tp, this, t instanceof M ? t : void 0), t instanceof M ? p(V, this, ap).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(N, this) ?? h(N, this, t.liked), p(V, this, ap).call(this, 0, r)) : (h(uf, this, 0), m(R, this).shift(), t.abandoned && m(R, this).length === 0 && t.liked !== m(N, this) && h(ep, this, new M("failed", "the click could not be confirmed")), m(R, this).length === 0 ? p(V, this, rp).call(this, t.liked, n, r) : h(z, this, 0)));
	}
};
function rp(e, t, n) {
	let r = m(P, this)?.liked === !e;
	h(N, this, e);
	let i = m(df, this).some((n) => n.liked === e && n.at <= m(F, this) && t < n.until + 6e4);
	if (r && i && (m(B, this) < 5 || n < (m(P, this).until ?? 0))) return h(sf, this, Math.max(m(sf, this), n + p(V, this, sp).call(this, m(B, this), 0))), p(V, this, op).call(this);
	r && !e && this.pending && h(ep, this, new M("refused", "the like was not counted; the viewer may be at a limit")), r || h(B, this, 0), m(df, this).some((n) => n.liked !== e && t < n.until) && h(z, this, n + tf), h(I, this, "idle");
}
function ip(e) {
	return h(df, this, [...m(df, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function ap(e, t) {
	var n;
	(h(uf, this, (n = m(uf, this), ++n)) >= 5 || e === void 0) && h(I, this, "idle"), e !== void 0 && h(z, this, t + p(V, this, sp).call(this, m(uf, this), Math.min(e, rf)));
}
function op() {
	h(I, this, "write"), h(of, this, h(ep, this, void 0));
}
function sp(e, t) {
	return Math.max(t, Math.min(nf.first * 2 ** (e - 1), nf.last)) * (1 + m(af, this).call(this) / 2);
}
// client/src/count.ts
var cp = 1e4, lp = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), up = class {
	constructor() {
		f(this, lp, void 0), f(this, H, void 0), f(this, U, void 0);
	}
	get held() {
		return m(U, this) === void 0 ? void 0 : {
			others: m(H, this),
			until: m(U, this)
		};
	}
	get due() {
		return m(U, this) ?? 1e400;
	}
	hold(e) {
		m(lp, this) !== void 0 && e !== void 0 && (m(H, this) ?? h(H, this, m(lp, this) - Number(e))), h(U, this, 1e400);
	}
	resume({ others: e }) {
		m(H, this) ?? h(H, this, e), h(U, this, 1e400);
	}
	release() {
		h(H, this, h(U, this, void 0));
	}
	update(e, t, n) {
		h(lp, this, e), m(U, this) !== void 0 && h(U, this, t ? 1e400 : Math.min(m(U, this), n + cp)), m(H, this) !== void 0 && e !== void 0 && h(H, this, Math.max(e - 1, Math.min(m(H, this), e)));
	}
	agrees(e) {
		return m(H, this) !== void 0 && e !== void 0 && this.shown(e) === m(lp, this);
	}
	shown(e) {
		if (m(lp, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(H, this) === void 0 || e === void 0 ? m(lp, this) : m(H, this) + t);
	}
}, 
// client/src/kept.ts
dp = /* @__PURE__ */ new WeakMap(), em = class {
	constructor(e, t) {
		f(this, dp, void 0), h(dp, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return tm((t) => JSON.parse(t.getItem(m(dp, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(dp, this) + e;
		return !!tm((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (tm((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(m(dp, this))).map((e) => e.slice(m(dp, this).length));
	}
}, tm = (e) => uc(() => document && e(localStorage)), nm = 1e4, rm = /* @__PURE__ */ new WeakMap(), im = /* @__PURE__ */ new WeakSet(), am = class {
	constructor(e) {
		_(this, im), f(this, rm, void 0), h(rm, this, new em(e, "click"));
	}
	put(e) {
		p(im, this, om).call(this, e) || m(rm, this).set(sm(e), e);
	}
	remove(e) {
		p(im, this, om).call(this, e) || m(rm, this).set(sm(e));
	}
	all(e) {
		return m(rm, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + nm));
	}
};
function om(e) {
	return (m(rm, this).get(sm(e))?.click?.at ?? 0) > e.click.at;
}
var sm = ({ who: e, id: t }) => JSON.stringify([e, t]), 
// client/src/requests.ts
cm = 1e4;
async function lm(e, t, n) {
	let r;
	try {
		let i = n ? { authorization: `Bearer ${n}` } : {};
		r = await fetch(e, {
			...t,
			headers: i,
			signal: AbortSignal.timeout?.(cm)
		});
	} catch {
		throw new M("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow this page's origin`, 0);
	}
	let { ok: i, status: a } = r, o = await r.json().catch(() => void 0);
	if (i && o) return o;
	let s = a >= 400 && a < 500 && a !== 408 && a !== 429;
	throw new M("failed", o?.detail ?? `unexpected answer with status ${a}`, s ? void 0 : ue(r), a);
}
var um = (e) => String(e).replace(/\/+$/, ""), dm = (e) => `/likes/${encodeURIComponent(e)}`;
// client/src/token.ts
function eh(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var th = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function nh(e) {
	let t = eh(e);
	if (!t) throw new M("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !th.has(e))));
}
var rh = 864e5, 
// client/src/guest.ts
ih = "\0guest", ah = 864e5, oh = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), sh = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakSet(), ch = class {
	constructor(e) {
		_(this, G), f(this, oh, void 0), f(this, W, void 0), f(this, sh, void 0), h(oh, this, e), h(W, this, new em(e.gateway, "guest"));
	}
	get exists() {
		return !!(eg.call(p(G, this)) ?? p(G, this, K).call(this));
	}
	get possible() {
		return this.exists || m(W, this).set("probe", "0".repeat(64)) && m(W, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(G, this, K).call(this);
		try {
			if (r) return await p(G, this, dh).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(eg.call(p(G, this)) ?? n)) throw e;
		}
		if (!eg.call(p(G, this)) && !m(W, this).set("secret", tg())) throw new M("failed", "the browser's storage is full");
		(n || !m(sh, this)) && h(sh, this, p(G, this, uh).call(this, n).finally(() => h(sh, this, void 0)));
		let { token: i, receipt: a } = await m(sh, this);
		return n && a ? { receipt: a } : p(G, this, dh).call(this, "pass", i, e, t);
	}
	async renew() {
		let e = p(G, this, K).call(this);
		e && Date.now() >= e.since + ah && await p(G, this, uh).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(W, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(G, this, lh).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function lh(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(G, this, K).call(this, e) ?? g(new M("failed", "another tab has moved the guest", 0));
		return p(G, this, dh).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(G, this, K).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new M("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", dm(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(W, this).set(e), e === "pass" && m(W, this).set("secret"));
}
async function uh(e, t) {
	let [n, r] = [eg.call(p(G, this)), p(G, this, K).call(this)], i = await m(oh, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [p(G, this, K).call(this), nh(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && nh(a.token) === o;
	return (!a || s || m(W, this).set(`former ${nh(a.token)}`, a)) && (m(W, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), m(W, this).set(`former ${o}`)), i;
}
async function dh(e, t, n, r) {
	let i = await m(oh, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(G, this, K).call(this, e), i];
	return o && a && nh(a.token) === nh(t) && m(W, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function eg() {
	return m(W, this).get("secret");
}
function K(e = "pass") {
	return m(W, this).get(e);
}
var tg = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
ng = 36e5, rg = /* @__PURE__ */ new WeakMap(), ig = /* @__PURE__ */ new WeakMap(), ag = class {
	constructor(e) {
		v(this, "receipt", void 0), f(this, rg, void 0), f(this, ig, /* @__PURE__ */ new Map()), h(rg, this, e);
	}
	forget() {
		this.receipt = void 0, m(ig, this).clear();
	}
	abandoned(e, t) {
		return t - (m(ig, this).get(e) ?? t) >= ng;
	}
	async write(e, t) {
		let { receipt: n } = await m(rg, this).request(e, t ? dm(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new M("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return m(ig, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(ut(e), t);
		if (!Array.isArray(n)) throw new M("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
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
			if (i === 409 && n - (m(ig, this).get(t) ?? -1e400) < ng) throw new M("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
og = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakSet(), dg = class {
	constructor(e = "", t) {
		_(this, ug), v(this, "gateway", void 0), f(this, og, void 0), f(this, sg, void 0), f(this, cg, void 0), f(this, lg, void 0), this.gateway = um(e), h(og, this, t);
	}
	prepare() {
		m(og, this) === void 0 && p(ug, this, e_).call(this).catch(() => void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(ug, this, e_).call(this).catch((e) => m(lg, this) ?? g(e))).guests;
		m(sg, this) ?? h(sg, this, lm(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(sg, this).catch(() => p(ug, this, e_).call(this));
		return !!(m(lg, this) ?? h(lg, this, t)).guests;
	}
	async send(e, t, n, r) {
		return e === "GET" ? lm(this.gateway + t, { method: e }, n) : (this.prepare(), lm(um(m(og, this) ?? (m(lg, this) ?? await p(ug, this, e_).call(this)).api) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n));
	}
};
function e_() {
	return m(cg, this) ?? h(cg, this, lm(`${this.gateway}/config.json`, {}).then((e) => h(lg, this, e), (e) => (h(cg, this, void 0), g(e))));
}
// client/src/session.ts
var t_ = typeof document > "u" ? void 0 : document, n_ = 1e4, r_ = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), o_ = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), s_ = /* @__PURE__ */ new WeakMap(), c_ = /* @__PURE__ */ new WeakMap(), l_ = /* @__PURE__ */ new WeakMap(), u_ = /* @__PURE__ */ new WeakMap(), d_ = /* @__PURE__ */ new WeakSet(), e1 = class {
	constructor(e, t, n) {
		_(this, d_), v(this, "gateway", void 0), v(this, "who", void 0), f(this, r_, void 0), f(this, i_, void 0), f(this, a_, void 0), f(this, q, void 0), f(this, o_, void 0), f(this, J, void 0), f(this, s_, void 0), f(this, c_, !1), f(this, l_, !0), f(this, u_, 0), h(o_, this, new dg(e.gateway, e.api)), this.gateway = m(o_, this).gateway, h(r_, this, e), h(i_, this, t), h(a_, this, n), h(q, this, new ch(m(o_, this)));
	}
	async insist() {
		if (h(l_, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		h(J, this, void 0), clearTimeout(m(s_, this));
	}
	reset() {
		this.expire(), p(d_, this, r1).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(J, this) ?? h(J, this, p(d_, this, n1).call(this, p(d_, this, t1).call(this))), t = await e.catch((e) => new M("failed", `no token: ${String(e)}`, 0));
			if (e === m(J, this) || m(J, this) === void 0 && t instanceof M) {
				if (t instanceof M) throw this.expire(), t;
				return p(d_, this, r1).call(this, m(r_, this).name ?? (t === "\0guest" ? "\0guest" : t ? nh(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(u_, this), i = () => {
			if (this.who === null || r !== m(u_, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(J, this), this.who === ih];
			if (i(), s && !m(q, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(a_, this).call(this) && m(o_, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(r_, this).name ?? "me")}`, l = await (s ? m(q, this).request(e, t, n) : m(o_, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof M)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(J, this) && (h(c_, this, !0), this.expire());
		}
	}
	async adoptGuest(e) {
		let t = this.who === ih;
		t && await m(q, this).renew().catch(() => void 0), await m(q, this).move(e, !t);
	}
	gone() {
		return this.who === null ? new M("signed-out", "nobody is signed in") : new M("failed", "the viewer has changed");
	}
};
async function t1() {
	let e = m(c_, this);
	h(c_, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, cm, "the function did not answer in time");
		(async () => m(r_, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || m(r_, this).name !== void 0 || !m(q, this).possible) return t;
	let { exists: n } = m(q, this);
	return await m(o_, this).guests(m(l_, this) && !n).catch((e) => n || e.status !== 404 && g(e)) ? ih : t;
}
function n1(e) {
	let t = () => {
		if (t_?.hidden || !m(a_, this).call(this)) return this.expire();
		let t = p(d_, this, t1).call(this);
		t.then(() => {
			e === m(J, this) && (h(J, this, p(d_, this, n1).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(n_));
	}, n = (n) => {
		t_ && e === m(J, this) && h(s_, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = eh(e) ?? {};
		if (typeof n != "number") return rh;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(rh, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function r1(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(u_, this, (t = m(u_, this), ++t)), this.who = e, m(i_, this).call(this, n);
}
// client/src/video.ts
var i1 = 36e5, a1 = (e) => ({
	id: e,
	choice: new np(Math.random),
	count: new up(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), o1 = ({ count: e, followers: t }) => [...t].some(({ counts: e }) => e) ? e.due : 1e400;
function s1(e, t, n) {
	let r = t.get(e.id);
	r && r.who === n && e.since < r.until && e.count.resume(r);
}
// client/src/viewer.ts
var c1 = 20, l1 = 200, u1 = 5e3, d1 = 6e5, e0 = typeof document > "u" ? void 0 : document, Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), t0 = /* @__PURE__ */ new WeakMap(), n0 = /* @__PURE__ */ new WeakMap(), r0 = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), i0 = /* @__PURE__ */ new WeakMap(), a0 = /* @__PURE__ */ new WeakMap(), o0 = /* @__PURE__ */ new WeakMap(), s0 = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), c0 = class {
	constructor(e = {}) {
		_(this, Q), v(this, "counter", void 0), f(this, Y, void 0), f(this, X, void 0), f(this, t0, void 0), f(this, n0, void 0), f(this, r0, void 0), f(this, Z, /* @__PURE__ */ new Map()), f(this, i0, !1), f(this, a0, void 0), f(this, o0, void 0), f(this, s0, 1e400), h(Y, this, new e1(e, (e) => p(Q, this, tv).call(this, e), () => m(Z, this).size > 0)), h(X, this, new ag(m(Y, this))), h(t0, this, !!e.token || e.name !== void 0), h(n0, this, new am(m(Y, this).gateway)), h(r0, this, new em(m(Y, this).gateway, "count")), m(r0, this).sift(({ until: e }) => Date.now() < e), this.counter = e.counter ?? nc(m(Y, this).gateway), m(n0, this).all(Date.now()).length !== 0 && queueMicrotask(() => {
			m(t0, this) && p(Q, this, nv).call(this, void 0), p(Q, this, ev).call(this);
		});
	}
	like(e) {
		return p(Q, this, l0).call(this, e, !0);
	}
	unlike(e) {
		return p(Q, this, l0).call(this, e, !1);
	}
	toggle(e) {
		return p(Q, this, l0).call(this, e, !m(Z, this).get(String(e))?.choice.liked, Date.now() + i1);
	}
	async check(e) {
		let t = [];
		for (let n of ct(at(e, g), l1)) t.push(...(await m(X, this).check(n, m(X, this).receipt)).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(X, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, m(X, this).receipt);
	}
	async erase() {
		let { who: e } = m(Y, this);
		for (let e of m(Z, this).values()) e.choice.letGo(), p(Q, this, $).call(this, e);
		if (await Promise.all([...m(Z, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(Y, this).who) throw m(Y, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(X, this).write("DELETE")
		};
		p(Q, this, iv).call(this, void 0, t), p(Q, this, av).call(this, void 0, t);
	}
	reset() {
		m(Y, this).reset(), p(Q, this, ev).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {} } = {}) {
		let [a] = at([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (a === void 0) return () => void 0;
		let [o, s] = [p(Q, this, u0).call(this, a), {
			changed: t,
			counts: n
		}], c = (e) => {
			Object.assign(o, e), p(Q, this, $).call(this, o);
		};
		o.followers.add(s), m(t0, this) && m(Y, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return p(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), p(Q, this, ov).call(this, Date.now() + c1);
		};
	}
};
async function l0(e, t, n) {
	let r = at([e], g)[0];
	m(Y, this).who === null && await m(Y, this).insist();
	let { choice: i, count: a, waiters: o } = p(Q, this, u0).call(this, r);
	a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(Q, this, sv).call(this);
	let c = await s;
	return c instanceof M ? g(c) : c;
}
function u0(e) {
	e0 && !m(i0, this) && p(Q, this, d0).call(this, e0);
	let t = m(Z, this).get(e);
	return t || (t = a1(e), m(Z, this).set(e, t), s1(t, m(r0, this), m(Y, this).who)), t;
}
function d0(e) {
	h(i0, this, !0), uc(() => {
		h(a0, this, new BroadcastChannel(`like-button ${m(Y, this).gateway}`)), m(a0, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(Y, this).who) return n && p(Q, this, av).call(this, t, n);
			n || p(Q, this, ev).call(this);
		};
	}), addEventListener("pagehide", () => {
		for (let { unsent: e } of m(Z, this).values()) e && !e.who && m(n0, this).put({
			...e,
			left: Date.now()
		});
	});
	let t = () => {
		if (!e.hidden) {
			m(Y, this).expire();
			for (let { choice: e } of m(Z, this).values()) e.hurry();
			p(Q, this, av).call(this, void 0, {});
		}
	};
	e.addEventListener("visibilitychange", t), addEventListener("online", t);
}
function ev() {
	m(Y, this).expire(), m(Y, this).identify().catch(() => void 0);
}
function tv(e) {
	let { who: t } = m(Y, this);
	if (t !== void 0 && p(Q, this, iv).call(this), e) {
		m(X, this).forget();
		for (let e of m(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(Y, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new np(Math.random), !m(t0, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new up();
		}
	}
	for (let e of m(Z, this).values()) s1(e, m(r0, this), m(Y, this).who), p(Q, this, $).call(this, e);
	t && (m(t0, this) && p(Q, this, nv).call(this, void 0), p(Q, this, nv).call(this, t), p(Q, this, rv).call(this, t));
}
function nv(e) {
	let t = Date.now();
	for (let n of m(n0, this).all(t).filter(({ who: t }) => t === e)) {
		let e = p(Q, this, u0).call(this, n.id);
		n.who !== m(Y, this).who && m(n0, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t), p(Q, this, $).call(this, e);
	}
}
async function rv(e, t = u1) {
	let n = await m(Y, this).adoptGuest(async (t) => {
		if (e !== m(Y, this).who) throw m(Y, this).gone();
		let n = await m(X, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : g(e));
		if (!n) return !1;
		p(Q, this, iv).call(this, t, { receipt: n }), p(Q, this, av).call(this, t, { receipt: n });
		let { liked: r } = await m(X, this).check([t], n);
		return r.includes(t) || g(new M("refused", "the viewer may be at a limit", d1));
	}).catch((e) => e);
	e === m(Y, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(Q, this, nv).call(this, ih) : setTimeout(() => void p(Q, this, rv).call(this, e, Math.min(2 * t, d1)), Math.max(n.retryAfter, t)));
}
function iv(e, t) {
	m(a0, this)?.postMessage({
		who: m(Y, this).who,
		id: e,
		news: t
	});
}
function av(e, t) {
	t.receipt && m(X, this).keep(t.receipt);
	for (let [n, r] of m(Z, this)) (e === void 0 || e === n) && (t.click && s1(r, m(r0, this), m(Y, this).who), t.receipt && (e !== void 0 || r.choice.liked) && r.count.hold(void 0), r.choice.hear(t), p(Q, this, $).call(this, r));
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		m(Y, this),
		Date.now()
	];
	(function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.unsent && t.put(e.unsent));
	})(e, m(n0, this), m(t0, this) ? r ?? void 0 : ih), n.update(e.likes?.total, t.pending, i), function(e, t, n, r) {
		let { held: i } = e.count, a = n && i ? {
			who: n,
			...i
		} : void 0;
		e.held !== JSON.stringify(a) && (e.held = JSON.stringify(a), t.set(e.id, a && {
			...a,
			until: Math.min(a.until, r + 36e5)
		}));
	}(e, m(r0, this), r, i), p(Q, this, ov).call(this, Math.max(i + c1, Math.min(t.due, o1(e)))), function(e, t) {
		let { choice: n, count: r, likes: i, countError: a, followers: o } = e, { liked: s, pending: c, delayed: l, clickError: ee, readError: te } = n;
		if (!c) for (let t of e.waiters.splice(0)) t(ee ?? !!s);
		let ne = r.shown(s), u = ee ?? (t ? void 0 : te) ?? a, d = {
			liked: s,
			total: ne,
			stale: !!i && (i.stale || !!a),
			pending: c,
			delayed: l,
			signedOut: t,
			error: u
		};
		for (let e of [...o]) Object.entries(d).every(([t, n]) => e.last?.[t] === n) || (e.last = d, queueMicrotask(() => o.has(e) && e.changed(d)));
	}(e, r === null);
}
function ov(e) {
	e >= m(s0, this) || (h(s0, this, e), clearTimeout(m(o0, this)), h(o0, this, setTimeout(() => p(Q, this, sv).call(this), e - Date.now())));
}
function sv() {
	clearTimeout(m(o0, this)), h(s0, this, 1e400);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			m(Z, this).delete(n);
			continue;
		}
		e >= o1(r) && p(Q, this, cv).call(this, r);
		let o = i.next(e);
		o && "write" in o ? m(X, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(Q, this, iv).call(this, n, t), p(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), p(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of ct([...n.keys()], l1)) p(Q, this, lv).call(this, t, n, e);
}
async function cv(e) {
	let { id: t, choice: n, count: r } = e;
	if (r.agrees(n.liked)) return r.release();
	if (r.hold(void 0), e0?.hidden || n.readError) return;
	let i = m(X, this).receipt;
	await (this.counter.refresh?.(t) ?? !0) && !n.pending && i === m(X, this).receipt && r.release(), p(Q, this, $).call(this, e);
}
async function lv(e, t, n) {
	let r = Date.now(), i = await m(X, this).check(e, n).catch((e) => e), a = !!n && m(X, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof M ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = m(Z, this).get(n);
		o?.choice.read(t.get(n), e, r, Date.now()), o && p(Q, this, $).call(this, o);
	}
}
// client/src/button.ts
var uv = e("like-button", r), 
// client/src/embed-button.ts
dv = import.meta.url;
uv.viewer ??= new c0({ gateway: new URL(".", dv) });
export { uv as LikeButtonElement, M as LikeError, c0 as Viewer };
