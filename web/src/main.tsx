import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { Page } from './page'
import { Services, ServicesContext } from './services'
import './style/type.css'
import './style/ground.css'
import './style/top.css'
import './style/windows.css'
import './style/card.css'
import './style/trending.css'
import './style/listing.css'
import './style/video.css'
import './style/key-form.css'
import './style/touch.css'
import './style/forced.css'

const services = new Services()
// Start the services in a separate browser task, so that a slow phone can draw the page in between.
setTimeout(() => services.start())

createRoot(document.getElementById('page')!).render(
  <StrictMode>
    <ServicesContext value={services}>
      <Page />
    </ServicesContext>
  </StrictMode>,
)
