import { MostLiked } from './most-liked'
import { SiteChart } from './site-chart'
import './overview.css'

export default function Overview() {
  return (
    <div className="overview">
      <SiteChart />
      <MostLiked />
    </div>
  )
}
